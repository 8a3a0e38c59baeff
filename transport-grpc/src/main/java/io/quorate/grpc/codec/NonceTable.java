// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/**
 * The session nonces that a client has announced on one stream. Both ends keep a copy, so a nonce
 * is sent again only after another session has used its slot. Not thread-safe.
 */
public final class NonceTable {
  /** Part of the wire format. */
  private static final int SLOTS = 256;

  private final @Nullable Nonce[] nonces = new @Nullable Nonce[SLOTS];

  /** Returns the nonce for a command with this session field, or null if it has none. */
  public @Nullable Nonce get(long session) {
    return nonces[(int) session & (SLOTS - 1)];
  }

  /** Replaces the nonce in the session's slot. */
  public void set(long session, @Nullable Nonce nonce) {
    nonces[(int) session & (SLOTS - 1)] = nonce;
  }
}
