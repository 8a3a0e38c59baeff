// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The addresses, connections and application components of a running replica. */
@NullMarked
package io.quorate.node.replica;

import org.jspecify.annotations.NullMarked;
