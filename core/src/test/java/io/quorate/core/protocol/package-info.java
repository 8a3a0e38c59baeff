// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the protocol types. */
@NullMarked
package io.quorate.core.protocol;

import org.jspecify.annotations.NullMarked;
