// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Invariant checks that stay enabled in production, and validation of settings.
 *
 * <p>Starting point: {@link io.quorate.core.check.Check}.
 */
@NullMarked
package io.quorate.core.check;

import org.jspecify.annotations.NullMarked;
