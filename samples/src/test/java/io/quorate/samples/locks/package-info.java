// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the lock service sample. */
@NullMarked
package io.quorate.samples.locks;

import org.jspecify.annotations.NullMarked;
