// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache with one value for all session ids that are equal modulo 256. Without a
 * lock, a value can be lost or seen late, but never in another slot.
 */
public final class SessionSlots<T> {
  /** Part of the wire format, because both ends of a client's stream cache the session nonces. */
  private static final int SLOTS = 256;

  private static final int PAGE_SLOTS = 16;

  /** Pages are allocated on first use, because most groups and streams have few sessions. */
  private final @Nullable Object[] @Nullable [] pages = new Object[SLOTS / PAGE_SLOTS][];

  /** Returns the value in the session's slot, or null if it is empty. */
  @SuppressWarnings("unchecked")
  public @Nullable T get(long session) {
    int slot = (int) session & (SLOTS - 1);
    @Nullable Object[] page = pages[slot / PAGE_SLOTS];
    return page == null ? null : (T) page[slot % PAGE_SLOTS];
  }

  /** Replaces the value in the session's slot. */
  public void set(long session, @Nullable T value) {
    int slot = (int) session & (SLOTS - 1);
    @Nullable Object[] page = pages[slot / PAGE_SLOTS];
    if (page == null) {
      page = new @Nullable Object[PAGE_SLOTS];
      pages[slot / PAGE_SLOTS] = page;
    }
    page[slot % PAGE_SLOTS] = value;
  }
}
