// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.port.ActorHost;
import org.jspecify.annotations.Nullable;

/** Wakes an actor from any thread. Does nothing until the actor has been started. */
public final class ActorWaker {
  private volatile ActorHost.@Nullable Handle handle;

  /**
   * Sets the actor's handle once it has started, and wakes the actor to process any work that was
   * queued earlier.
   */
  public void attach(ActorHost.Handle started) {
    handle = started;
    started.wake();
  }

  public void wake() {
    ActorHost.Handle own = handle;
    if (own != null) {
      own.wake();
    }
  }

  /** See {@link ActorHost.Handle#wakeHere}. */
  public void wakeHere() {
    ActorHost.Handle own = handle;
    if (own != null) {
      own.wakeHere();
    }
  }
}
