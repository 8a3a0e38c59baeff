// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Scripted failure scenarios for simulated Raft groups. */
@NullMarked
package io.quorate.raft.scenario;

import org.jspecify.annotations.NullMarked;
