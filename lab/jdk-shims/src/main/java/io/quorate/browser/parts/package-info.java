// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What stands in for classes that the compiler to WebAssembly lacks or has wrong, under
 * their own simple names; {@link io.quorate.browser.parts.StandIns} lists them. Each has what the
 * simulator uses, and does the same as the original, bit by bit where numbers are drawn. There is
 * one thread.
 */
@NullMarked
package io.quorate.browser.parts;

import org.jspecify.annotations.NullMarked;
