// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A shop that is wired with Guice and runs on any backend.
 *
 * <p>Starting point: {@link io.quorate.samples.guice.ShopMain}.
 */
@NullMarked
package io.quorate.samples.guice;

import org.jspecify.annotations.NullMarked;
