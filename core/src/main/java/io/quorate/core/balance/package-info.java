// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Decides when leadership is transferred to a preferred member. Elections are not
 * affected.
 *
 * <p>Starting point: {@link io.quorate.core.balance.PreferredLeaderTracker}.
 */
@NullMarked
package io.quorate.core.balance;

import org.jspecify.annotations.NullMarked;
