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

  private static final int PAGE_SLOTS = 16;

  /** Pages are allocated on first use, because most streams have only one session. */
  private final @Nullable Nonce[] @Nullable [] pages = new Nonce[SLOTS / PAGE_SLOTS][];

  /** Returns the nonce for a command with this session field, or null if it has none. */
  public @Nullable Nonce get(long session) {
    int slot = (int) session & (SLOTS - 1);
    @Nullable Nonce[] page = pages[slot / PAGE_SLOTS];
    return page == null ? null : page[slot % PAGE_SLOTS];
  }

  /** Replaces the nonce in the session's slot. */
  public void set(long session, @Nullable Nonce nonce) {
    int slot = (int) session & (SLOTS - 1);
    @Nullable Nonce[] page = pages[slot / PAGE_SLOTS];
    if (page == null) {
      page = new @Nullable Nonce[PAGE_SLOTS];
      pages[slot / PAGE_SLOTS] = page;
    }
    page[slot % PAGE_SLOTS] = nonce;
  }
}
