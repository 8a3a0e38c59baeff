// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests that the shims behave like the JDK classes that they replace. */
@NullMarked
package io.quorate.browser.shims;

import org.jspecify.annotations.NullMarked;
