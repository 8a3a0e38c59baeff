// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Configuration that services watch: each learns of its changes at once, all of them, in
 * order.
 *
 * <p>Starting point: {@link io.quorate.samples.config.ConfigClient}.
 */
@NullMarked
package io.quorate.samples.config;

import org.jspecify.annotations.NullMarked;
