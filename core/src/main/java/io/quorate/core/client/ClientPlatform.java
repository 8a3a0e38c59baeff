// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The parts of a client that differ between a real process and a simulation. */
public interface ClientPlatform {
  /** The platform of simulations. It never reports a session as unreachable, and never waits. */
  ClientPlatform DETERMINISTIC = new ClientPlatform() {};

  /**
   * Returns the session object for the application.
   *
   * @param onUnreachable runs after the application has dropped the returned object
   */
  default Session track(Session session, Runnable onUnreachable) {
    return session;
  }

  /** Gives calls a short time to complete before the client disconnects. */
  default void awaitBriefly(List<CompletableFuture<?>> calls) {}
}
