// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.Session;
import io.quorate.core.client.ClientPlatform;
import java.util.IdentityHashMap;

/** Lets a simulation decide when the garbage collector finds a dropped session. */
public final class SimClientPlatform implements ClientPlatform {
  private final IdentityHashMap<Session, Runnable> onUnreachable = new IdentityHashMap<>();

  SimClientPlatform() {}

  @Override
  public Session track(Session session, Runnable action) {
    onUnreachable.put(session, action);
    return session;
  }

  /** Reports a session as unreachable. Its client stops renewing it after the pending commands. */
  public void collect(Session session) {
    Runnable action = onUnreachable.remove(session);
    if (action != null) {
      action.run();
    }
  }
}
