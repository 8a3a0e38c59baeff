// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** The samples, run as their users run them. */
@NullMarked
package io.quorate.it.samples;

import org.jspecify.annotations.NullMarked;
