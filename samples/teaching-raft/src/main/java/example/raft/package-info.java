// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: a Raft for teaching. It is not for production. Start reading at {@code Raft}. */
@NullMarked
package example.raft;

import org.jspecify.annotations.NullMarked;
