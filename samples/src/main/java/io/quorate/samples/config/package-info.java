// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A configuration store. Services watch it and receive all their changes promptly and in
 * order.
 *
 * <p>Starting point: {@link io.quorate.samples.config.ConfigClient}.
 */
@NullMarked
package io.quorate.samples.config;

import org.jspecify.annotations.NullMarked;
