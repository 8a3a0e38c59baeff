// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Measures what random simulations reach. */
@NullMarked
package io.quorate.it.coverage;

import org.jspecify.annotations.NullMarked;
