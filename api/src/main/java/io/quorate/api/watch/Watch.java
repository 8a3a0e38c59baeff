// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.watch;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A stream of a group's events. Each event is delivered once and in order, even if replicas or
 * connections fail.
 *
 * <pre>{@code
 * try (Watch watch = log.watch(from)) {
 *   while (true) {
 *     Event event = watch.next();
 *     handle(event.payload());
 *     from = event.index() + 1; // where a new watch would resume
 *   }
 * }
 * }</pre>
 *
 * <p>Consumers pull events, so a slow consumer does not delay the group. Each replica retains the
 * most recent events, by default also across restarts. A consumer that falls too far behind gets
 * {@link io.quorate.api.error.EventsGone}; events are never skipped silently.
 *
 * <p>If several threads share a watch, each event goes to one of them.
 */
public interface Watch extends AutoCloseable {

  /**
   * Returns the next event, waiting indefinitely if necessary.
   *
   * @throws io.quorate.api.error.EventsGone if the event is no longer retained. Like any other
   *     {@link io.quorate.api.error.ConsensusException}, this terminates the watch
   */
  Event next() throws InterruptedException;

  /**
   * Like {@link #next()}, but waits at most the given time. A zero timeout does not wait.
   *
   * @return the event, or null on timeout, in which case the next call waits for the same event
   */
  @Nullable Event next(Duration timeout) throws InterruptedException;

  /** Closes the watch. Threads waiting for an event get {@link io.quorate.api.error.Closed}. */
  @Override
  void close();
}
