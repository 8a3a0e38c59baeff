// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the workload's consistency checks. */
@NullMarked
package io.quorate.sim.workload;

import org.jspecify.annotations.NullMarked;
