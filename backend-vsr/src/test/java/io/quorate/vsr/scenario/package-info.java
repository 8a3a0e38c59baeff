// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Scripted failure scenarios for VSR, including one for each bug that the simulator has found. */
@NullMarked
package io.quorate.vsr.scenario;

import org.jspecify.annotations.NullMarked;
