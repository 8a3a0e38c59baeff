// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: runs a state machine on stored data, without a group. */
@NullMarked
package io.quorate.node.replay;

import org.jspecify.annotations.NullMarked;
