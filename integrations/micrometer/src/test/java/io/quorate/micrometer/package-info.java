// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of {@code io.quorate.micrometer}. */
@NullMarked
package io.quorate.micrometer;

import org.jspecify.annotations.NullMarked;
