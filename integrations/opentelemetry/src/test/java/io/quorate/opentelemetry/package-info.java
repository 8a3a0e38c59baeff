// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of {@code io.quorate.opentelemetry}. */
@NullMarked
package io.quorate.opentelemetry;

import org.jspecify.annotations.NullMarked;
