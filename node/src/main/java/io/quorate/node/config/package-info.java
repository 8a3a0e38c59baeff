// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Configuration parsing, units and validation.
 *
 * <p>Starting point: {@link io.quorate.node.config.ConfigSection}, from which a plugin reads its
 * settings.
 */
@NullMarked
package io.quorate.node.config;

import org.jspecify.annotations.NullMarked;
