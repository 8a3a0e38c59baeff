// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Single-threaded replacements for classes that TeaVM lacks or implements incorrectly.
 * {@link io.quorate.browser.shims.ShimSubstitutionPolicy} lists them. Each keeps the original's
 * simple name and implements only the methods that the simulator uses, with identical results,
 * including random numbers.
 */
@NullMarked
package io.quorate.browser.shims;

import org.jspecify.annotations.NullMarked;
