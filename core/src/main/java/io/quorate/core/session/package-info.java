// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Replicated client sessions, which make a command take effect exactly once. Only {@link
 * Nonce} is SPI. The state depends only on log entries, so all replicas have the same table at the
 * same slot.
 *
 * <p>Starting points: {@link io.quorate.core.session.SessionTable} for the rules, and {@link
 * io.quorate.core.session.OpenSessionCommand} for a client's first request.
 */
@NullMarked
package io.quorate.core.session;

import org.jspecify.annotations.NullMarked;
