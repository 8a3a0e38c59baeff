// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Decides which group a data directory belongs to, and which directory holds each
 * member's name. A directory gets its group id before it connects ({@link
 * io.quorate.core.identity.GroupDiscovery}), the leader records it in the log ({@link
 * io.quorate.core.identity.Roster}), and a handshake only compares ({@link
 * io.quorate.core.identity.AdmissionPolicy}).
 *
 * <p>Starting points: {@code docs/protocol/lifecycle.md}, then {@link
 * io.quorate.core.identity.Membership}.
 */
@NullMarked
package io.quorate.core.identity;

import org.jspecify.annotations.NullMarked;
