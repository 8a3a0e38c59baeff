// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the state machine API. */
@NullMarked
package io.quorate.api.statemachine;

import org.jspecify.annotations.NullMarked;
