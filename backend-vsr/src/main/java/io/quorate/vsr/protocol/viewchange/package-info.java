// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The view change protocol (VRR §4.2). Replicas vote for a view, its primary collects
 * their logs and selects one, and the backups install it.
 *
 * <p>Starting points: {@link io.quorate.vsr.protocol.viewchange.LogSelector}, then {@link
 * io.quorate.vsr.protocol.viewchange.ViewChange}.
 */
@NullMarked
package io.quorate.vsr.protocol.viewchange;

import org.jspecify.annotations.NullMarked;
