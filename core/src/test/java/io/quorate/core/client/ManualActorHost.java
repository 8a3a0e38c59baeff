// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import java.util.ArrayList;
import java.util.List;

/** An actor host and clock that the test advances manually. */
final class ManualActorHost implements ActorHost, Clock {
  private final List<Actor> actors = new ArrayList<>();
  private final List<FailureHandler> handlers = new ArrayList<>();
  private long nanos = 1_000_000_000L;

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    actors.add(actor);
    handlers.add(onFailure);
    return new Handle() {
      @Override
      public void wake() {}

      @Override
      public void close() {
        actors.remove(actor);
      }
    };
  }

  /** Stops all actors as if each had thrown the given exception. */
  void failAll(Throwable failure) {
    actors.clear();
    handlers.forEach(handler -> handler.onFailure(failure));
  }

  @Override
  public Now now() {
    return new Now(nanos, nanos);
  }

  /** Advances time in 1 ms steps, and runs every actor after each step. */
  void advance(long millis) {
    for (long i = 0; i < millis; i++) {
      nanos += 1_000_000;
      for (Actor actor : List.copyOf(actors)) {
        actor.turn(now());
      }
    }
  }
}
