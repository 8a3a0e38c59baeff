// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of state machine version activation. */
@NullMarked
package io.quorate.core.version;

import org.jspecify.annotations.NullMarked;
