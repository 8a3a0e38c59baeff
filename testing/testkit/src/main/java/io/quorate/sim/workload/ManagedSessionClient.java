// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.Overloaded;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of {@code log.submit}. It checks that its commands are applied in submission order, and
 * that each call completes within its timeout.
 */
public final class ManagedSessionClient implements Participant {
  private static final long TIMEOUT_SLACK_NANOS = 500_000_000;
  private static final long RETRY_NANOS = 50_000_000;

  private final World world;
  private final SimWorkload workload;
  private final int number;
  private final Supplier<LogClient> log;

  /** Whether there is only one history, so that all indexes are comparable. */
  private final boolean checksOrder;

  private final Duration timeout;

  /** The log index of each acknowledged call, by the call's number. */
  private final TreeMap<Long, Long> indexes = new TreeMap<>();

  private long calls;
  private int inFlight;
  private boolean recovered;

  /** Creates a client with a number that no other client has. */
  public ManagedSessionClient(
      SimCluster cluster,
      SimWorkload workload,
      int number,
      ClientOptions options,
      Duration timeout) {
    this.world = cluster.world();
    this.workload = workload;
    this.number = number;
    this.checksOrder = !cluster.isOperated();
    this.log = workload.addClient("c" + number, options);
    this.timeout = timeout;
  }

  /** Submits one command. */
  public void submit() {
    submit(answered -> {});
  }

  private void submit(Consumer<Boolean> then) {
    long call = ++calls;
    long startNanos = world.now();
    inFlight++;
    World.Timer overdue =
        world.after(
            timeout.toNanos() + TIMEOUT_SLACK_NANOS,
            () -> world.fail("log.submit of c" + number + " did not complete within its timeout"));
    workload
        .submit(number, command -> log.get().submit(command, timeout))
        .whenComplete((receipt, failure) -> {
          inFlight--;
          overdue.cancel();
          if (receipt != null && checksOrder) {
            checkOrder(call, receipt.index());
          } else if (failure instanceof Overloaded && world.now() == startNanos) {
            world.coverage().hit("submit.shed");
          }
          // A user's state machine may fail or reject any command.
          then.accept(
              receipt != null
                  || failure instanceof CommandFailed
                  || failure instanceof ReadRefused);
        });
  }

  private void checkOrder(long call, long index) {
    world.coverage().hit("submit.acknowledged");
    indexes.put(call, index);
    Map.Entry<Long, Long> earlier = indexes.lowerEntry(call);
    Map.Entry<Long, Long> later = indexes.higherEntry(call);
    if ((earlier != null && earlier.getValue() >= index)
        || (later != null && later.getValue() <= index)) {
      world.fail("log.submit of c" + number + " was applied out of order at index " + index);
    }
  }

  /** Submits commands until the group answers one, because the faults have ended. */
  @Override
  public void stop() {
    submit(answered -> {
      recovered = answered;
      if (!answered) {
        world.after(RETRY_NANOS, this::stop);
      }
    });
  }

  @Override
  public @Nullable String describePendingWork() {
    return recovered && inFlight == 0 ? null : "log.submit of c" + number + " does not succeed";
  }
}
