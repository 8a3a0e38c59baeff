// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Watching the events that a state machine publishes.
 *
 * <p>Starting point: {@link io.quorate.api.watch.Watch}.
 */
@NullMarked
package io.quorate.api.watch;

import org.jspecify.annotations.NullMarked;
