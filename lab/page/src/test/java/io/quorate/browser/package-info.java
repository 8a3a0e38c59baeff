// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests simulations and lessons on the JVM, and the page in a real browser. */
@NullMarked
package io.quorate.browser;

import org.jspecify.annotations.NullMarked;
