// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the harness that runs the samples. */
@NullMarked
package io.quorate.samples.run;

import org.jspecify.annotations.NullMarked;
