// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: a Multi-Paxos for teaching. It is not for production. */
@NullMarked
package example.paxos;

import org.jspecify.annotations.NullMarked;
