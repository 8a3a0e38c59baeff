// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of result verification. */
@NullMarked
package io.quorate.core.verify;

import org.jspecify.annotations.NullMarked;
