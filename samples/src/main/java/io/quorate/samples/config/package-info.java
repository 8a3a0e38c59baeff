// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A sample configuration store. Each service watches the store and receives the changes
 * to its settings in order.
 *
 * <p>Starting point: {@link io.quorate.samples.config.ConfigClient}.
 */
@NullMarked
package io.quorate.samples.config;

import org.jspecify.annotations.NullMarked;
