// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** End-to-end tests of the sample applications. */
@NullMarked
package io.quorate.it.samples;

import org.jspecify.annotations.NullMarked;
