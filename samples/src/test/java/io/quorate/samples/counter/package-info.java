// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests for the counter sample. */
@NullMarked
package io.quorate.samples.counter;

import org.jspecify.annotations.NullMarked;
