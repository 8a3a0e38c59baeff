// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Handlers of effects with the receivers that they are for. */
@NullMarked
package io.quorate.it.effect;

import org.jspecify.annotations.NullMarked;
