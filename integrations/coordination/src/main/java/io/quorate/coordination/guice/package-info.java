// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The Guice module of the coordination library.
 *
 * <p>Starting point: {@link io.quorate.coordination.guice.CoordinationModule}.
 */
@NullMarked
package io.quorate.coordination.guice;

import org.jspecify.annotations.NullMarked;
