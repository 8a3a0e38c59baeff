// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Replicated client sessions, which make a command take effect exactly once; only {@link
 * Nonce} is SPI. Pure; driven by log entries alone, so that every replica holds the same table at
 * the same slot.
 *
 * <p>Starting points: {@link io.quorate.core.session.SessionTable} and its rules; {@link
 * io.quorate.core.session.OpenSession} for what a client sends first.
 */
@NullMarked
package io.quorate.core.session;

import org.jspecify.annotations.NullMarked;
