// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the sample configurations, and shared test utilities. */
@NullMarked
package io.quorate.samples;

import org.jspecify.annotations.NullMarked;
