// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.LogClient;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A production client that submits commands, reads and watches events for as long as its process
 * lives.
 */
final class ApplicationClient {
  private final World world;
  private final HistoryChecker checker;
  private final ReadChecker reads;
  private final String name;
  private final LogClient log;
  private @Nullable Watch watch;
  private boolean submitting;
  private String acknowledged = "";
  private String read = "";
  private String watched = "";
  private long watchedIndex;
  private String problem = "no response";

  ApplicationClient(
      World world,
      HistoryChecker checker,
      ReadChecker reads,
      String name,
      LogClient log,
      boolean watches) {
    this.world = world;
    this.checker = checker;
    this.reads = reads;
    this.name = name;
    this.log = log;
    watch = watches ? log.watch(1) : null;
  }

  /** Submits a command unless one is in flight, and reads when it is acknowledged. */
  void submit() {
    if (submitting) {
      return;
    }
    submitting = true;
    var _ =
        checker
            .submit(name, log::submit)
            .whenComplete((receipt, failure) -> {
              submitting = false;
              if (failure == null) {
                acknowledged = WriteList.stateIn(receipt.result());
                read();
              } else {
                problem = failure.toString();
              }
            });
  }

  private void read() {
    Consumer<byte[]> check = reads.begin(name);
    var _ =
        log.read(WriteList.encode(""), ReadConsistency.LINEARIZABLE)
            .thenAccept(check.andThen(result -> read = WriteList.stateIn(result)));
  }

  /** Checks the events that have arrived. A watch that has failed is opened again. */
  void pollWatch() {
    Watch open = watch;
    if (open == null) {
      return;
    }
    try {
      for (var event = open.next(Duration.ZERO); event != null; event = open.next(Duration.ZERO)) {
        if (WriteList.isOwn(event.payload())) {
          onEvent(event.index(), WriteList.decode(event.payload()));
        }
      }
    } catch (ConsensusException e) {
      open.close();
      watch = log.watch(e instanceof EventsGone gone ? gone.firstIndex() : 1);
      watched = "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
  }

  private void onEvent(long index, String state) {
    world.coverage().hit("operator.client watches");
    if (!watched.isEmpty() && !WriteList.follows(watched, state)) {
      world.fail(
          "a watch has skipped, repeated or mixed events: "
              + name
              + " got "
              + state
              + " after "
              + watched);
    }
    // No run has a million commands, so only a recovery skips to another second's indexes.
    if (!watched.isEmpty()
        && index / RecoveryStartPosition.PER_SECOND
            != watchedIndex / RecoveryStartPosition.PER_SECOND) {
      world.fail(
          "expected the watch to fail at a recovery, but "
              + name
              + " got index "
              + index
              + " after "
              + watchedIndex);
    }
    watched = state;
    watchedIndex = index;
  }

  boolean hasWatched(String state) {
    return watched.startsWith(state);
  }

  /** Describes why this client has not seen a later state than the given one, or returns null. */
  @Nullable String describeLag(String state) {
    if (!acknowledged.startsWith(state) || acknowledged.equals(state)) {
      return name + " cannot submit: " + problem;
    }
    if (!read.startsWith(state)) {
      return name + " cannot read";
    }
    return watch == null || hasWatched(state) ? null : "the watch of " + name + " is silent";
  }
}
