// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the checks that run after every step. */
@NullMarked
package io.quorate.sim.oracle;

import org.jspecify.annotations.NullMarked;
