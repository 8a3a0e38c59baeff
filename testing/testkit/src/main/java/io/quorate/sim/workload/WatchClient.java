// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches the state machine and checks that the watch delivers exactly the events of
 * the log, in order. If events are durable, it also checks that no event within the retention limit
 * is reported as gone. It polls, because nothing may block in the simulator.
 */
public final class WatchClient implements Participant {
  private static final long POLL_MEAN_NANOS = 50_000_000;

  /**
   * The probability of reopening the watch after it delivers an event. The watch is never reopened
   * at other times, because it might then be closed repeatedly before it has found a usable
   * replica.
   */
  private static final double REOPEN_RATE = 0.01;

  /**
   * The maximum number of log indexes by which a reopened watch is rewound, so that it reads
   * durable events again.
   */
  private static final int REWIND_MAX = 50;

  private final World world;
  private final ReplicatedLog log;
  private final PublishedEventTracker events;
  private final EventRetentionConfig retention;
  private final SimRandom random;
  private Watch watch;

  // The position of the next expected event.
  private long index = 1;
  private int ordinal;

  /** The last index whose events this client must receive before the run ends. */
  private long targetIndex = Long.MAX_VALUE;

  /** Opens a watch from the first index. */
  public WatchClient(
      World world,
      ReplicatedLog log,
      PublishedEventTracker events,
      EventRetentionConfig retention) {
    this.world = world;
    this.log = log;
    this.events = events;
    this.retention = retention;
    this.random = world.random("watch");
    this.watch = log.watch(index);
  }

  @Override
  public void start() {
    world.after(1_000 + random.exponential(POLL_MEAN_NANOS), this::poll);
  }

  void startAt(long firstIndex) {
    index = firstIndex;
    reopen();
    start();
  }

  /** Stops this client once it has received all events published so far. */
  @Override
  public void stop() {
    targetIndex = Math.min(targetIndex, events.lastIndex());
  }

  @Override
  public @Nullable String describePendingWork() {
    Event next = events.firstFrom(index, ordinal);
    return next == null || next.index() > targetIndex
        ? null
        : "the watch never received event " + next.index() + "." + next.ordinal();
  }

  private void poll() {
    try {
      for (Event event = pollNext(); event != null && world.failure() == null; event = pollNext()) {
        check(event);
      }
    } catch (EventsGone gone) {
      world.coverage().hit("watch.gone");
      if (gone.firstIndex() <= index) {
        world.fail(
            "the watch failed with EventsGone although the events from index "
                + index
                + " are still retained: "
                + gone.getMessage());
      }
      checkBeyondRetention(gone);
      index = gone.firstIndex();
      ordinal = 0;
      reopen();
    }
    if (targetIndex != Long.MAX_VALUE && describePendingWork() == null) {
      watch.close();
      return;
    }
    start();
  }

  private void checkBeyondRetention(EventsGone gone) {
    int behind = events.countFrom(index, ordinal);
    if (retention.durable() && behind <= retention.countMax()) {
      world.fail(
          "the watch failed with EventsGone although it is only "
              + behind
              + " events behind (retention limit: "
              + retention.countMax()
              + "): "
              + gone.getMessage());
    }
  }

  private @Nullable Event pollNext() {
    try {
      return watch.next(Duration.ZERO);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
  }

  private void check(Event event) {
    world.coverage().hit("watch.event");
    String mismatch = events.findMismatch(index, ordinal, event);
    if (mismatch != null) {
      world.fail("the watch " + mismatch);
    }
    index = event.index();
    ordinal = event.ordinal() + 1;
    if (random.chance(REOPEN_RATE)) {
      if (retention.durable() && targetIndex == Long.MAX_VALUE) {
        index = Math.max(1, index - random.below(REWIND_MAX));
        ordinal = 0;
      }
      reopen();
    }
  }

  private void reopen() {
    watch.close();
    watch = log.watch(index, ordinal);
  }
}
