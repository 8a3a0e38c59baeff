// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Scripted failure scenarios for simulated Paxos groups. */
@NullMarked
package io.quorate.paxos.scenario;

import org.jspecify.annotations.NullMarked;
