// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: creates the Raft exercise from the teaching sample, and grades it in the simulator. */
@NullMarked
package io.quorate.cli.exercise;

import org.jspecify.annotations.NullMarked;
