// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Mutation tests: each mutant breaks one Raft rule, and a test or the simulator must detect it. */
@NullMarked
package io.quorate.raft.mutant;

import org.jspecify.annotations.NullMarked;
