// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import org.jspecify.annotations.Nullable;

/**
 * Learns which records the default codecs write and read on a thread. A state machine calls its
 * codecs itself, so this is how a replica finds out what its state contains.
 */
public abstract class LayoutObserver {
  private static final ThreadLocal<@Nullable LayoutObserver> CURRENT = new ThreadLocal<>();

  /** Called before a record or a sealed interface is encoded. */
  protected abstract void onEncode(Layout layout);

  /** Called before a record or a sealed interface is decoded. */
  protected abstract void onDecode(Layout layout);

  /** Returns true if linked maps and sets are encoded in their own order instead of sorted. */
  protected boolean writesSnapshot() {
    return false;
  }

  /**
   * Returns true if decoded maps and sets count as linked, so the next snapshot keeps the order.
   */
  protected boolean restoresSnapshot() {
    return false;
  }

  /** Observes the current thread, and returns the previous observer for {@link #exit}. */
  public final @Nullable LayoutObserver enter() {
    LayoutObserver previous = CURRENT.get();
    CURRENT.set(this);
    return previous;
  }

  /** Undoes {@link #enter}. */
  public static void exit(@Nullable LayoutObserver previous) {
    CURRENT.set(previous);
  }

  static @Nullable LayoutObserver current() {
    return CURRENT.get();
  }
}
