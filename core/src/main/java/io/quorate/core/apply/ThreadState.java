// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a thread that application code may change. Threads are shared, so it is restored
 * after each call. Otherwise a leftover interrupt would close the next file channel that the thread
 * uses, or fail a later command on one replica only. An instance is reusable, but not thread-safe.
 */
public final class ThreadState {
  private boolean interrupted;
  private @Nullable ClassLoader loader;

  /** Records the state of the calling thread, and returns this instance. */
  public ThreadState save() {
    Thread thread = Thread.currentThread();
    interrupted = thread.isInterrupted();
    loader = thread.getContextClassLoader();
    return this;
  }

  /** Returns the calling thread to the recorded state. */
  public void restore() {
    setInterrupted(interrupted);
    Thread thread = Thread.currentThread();
    if (!Objects.equals(thread.getContextClassLoader(), loader)) {
      thread.setContextClassLoader(loader);
    }
  }

  /** Sets or clears the interrupt flag of the calling thread, and returns its previous value. */
  static boolean setInterrupted(boolean value) {
    boolean previous = Thread.interrupted();
    if (value) {
      Thread.currentThread().interrupt();
    }
    return previous;
  }
}
