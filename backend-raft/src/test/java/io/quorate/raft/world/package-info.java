// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Randomized simulation tests for Raft. */
@NullMarked
package io.quorate.raft.world;

import org.jspecify.annotations.NullMarked;
