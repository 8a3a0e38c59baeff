// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Compares the stand-ins with what they stand for. */
@NullMarked
package io.quorate.browser.parts;

import org.jspecify.annotations.NullMarked;
