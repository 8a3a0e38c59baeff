// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Connects clients to the members of their group. */
@NullMarked
package io.quorate.node.client;

import org.jspecify.annotations.NullMarked;
