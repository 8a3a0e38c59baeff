// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the Guice sample, and of the Guice modules with real backends. */
@NullMarked
package io.quorate.samples.guice;

import org.jspecify.annotations.NullMarked;
