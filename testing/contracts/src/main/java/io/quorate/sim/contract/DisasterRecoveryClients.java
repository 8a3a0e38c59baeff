// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.error.EventsGone;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients across all disaster recoveries and checks their results. Each writer submits unique
 * values through a session, which the library manages for the last writer. One additional client
 * watches the events.
 */
final class DisasterRecoveryClients {
  static final List<String> WRITERS = List.of("c1", "c2", "c3");

  private static final long PAUSE_MEAN_NANOS = 60_000_000;

  private final World world;
  private final SimRandom random;
  private final List<Writer> writers = new ArrayList<>();
  private final ReplicatedLog reader;

  /**
   * The operation that was acknowledged at each index, across all recoveries. Used to detect reused
   * indexes.
   */
  private final Map<Long, String> acknowledged = new HashMap<>();

  /** The acknowledged writes that the current group must contain, keyed by log index. */
  private NavigableMap<Long, String> expected = new TreeMap<>();

  private final TreeSet<Long> recoveryFloors = new TreeSet<>();
  private long lostIndex;
  private long lostEpoch;
  private Watch watch;
  private long watchPosition = 1;

  DisasterRecoveryClients(World world, Supplier<SimCluster> group) {
    this.world = world;
    random = world.random("disaster clients");
    for (String name : WRITERS) {
      Writer writer = new Writer(name, SimCluster.clientOf(group, name, KvClient.PATIENT));
      writers.add(writer);
      writer.scheduleNextCall();
    }
    reader = SimCluster.clientOf(group, "watcher", KvClient.PATIENT);
    watch = reader.watch(watchPosition);
    world.after(0, this::poll);
  }

  /** Returns the acknowledged writes that a snapshot at the given index must contain. */
  NavigableMap<Long, String> acknowledgedWritesUpTo(long index) {
    return new TreeMap<>(expected.headMap(index, true));
  }

  /**
   * Records that a new group has replaced a lost one.
   *
   * @param kept the acknowledged writes that the recovery must have preserved
   * @param floor the index above which the new group continues
   */
  void onGroupRecovered(SimCluster lost, NavigableMap<Long, String> kept, long floor) {
    lostIndex = Math.max(lostIndex, lost.oracle().lastIndex());
    if (!lost.oracle().leaders().isEmpty()) {
      lostEpoch = Math.max(lostEpoch, lost.oracle().leaders().lastKey());
    }
    expected = new TreeMap<>(kept);
    recoveryFloors.add(floor);
  }

  /** Makes each writer open a new session before its next write. */
  void renewSessions() {
    writers.forEach(writer -> writer.renew = true);
  }

  /** Makes the first writer open several sessions at once, which take consecutive indexes. */
  void openSessions(int count) {
    Writer writer = writers.getFirst();
    for (int i = 0; i < count; i++) {
      String what = "the session " + writer.name + "-" + ++writer.serial;
      var _ = writer.log.openSession().thenAccept(opened -> checkIndex(opened.id(), what, false));
    }
  }

  /** Returns true once the current group has served all writers and the watcher. */
  boolean allServed() {
    return writers.stream()
            .allMatch(writer -> writer.servedAfterRecoveries == recoveryFloors.size())
        && (recoveryFloors.isEmpty() || watchPosition > recoveryFloors.last());
  }

  /** Reads the state, and fails the run unless it contains each acknowledged write exactly once. */
  CompletableFuture<?> checkState() {
    List<String> words = List.copyOf(expected.values());
    return reader
        .read(ContractTestStateMachine.bytes("diary"), ReadConsistency.LINEARIZABLE)
        .thenAccept(answer -> {
          List<String> found = List.of(ContractTestStateMachine.text(answer).strip().split(" "));
          for (String word : words) {
            int times = Collections.frequency(found, word);
            if (times != 1) {
              world.fail(
                  "the acknowledged write "
                      + word
                      + " was applied "
                      + times
                      + " times instead of once");
            }
          }
        });
  }

  private void poll() {
    try {
      for (Event event = watch.next(Duration.ZERO);
          event != null;
          event = watch.next(Duration.ZERO)) {
        Long cut = recoveryFloors.ceiling(watchPosition);
        if (cut != null && event.index() > cut) {
          world.fail(
              "expected the watch to fail at the recovery index " + cut + ", but it continued");
        }
        watchPosition = event.index() + 1;
      }
    } catch (EventsGone gone) {
      watch.close();
      watchPosition = gone.firstIndex();
      watch = reader.watch(watchPosition);
    } catch (InterruptedException e) {
      throw new IllegalStateException("the simulation was interrupted", e);
    }
    world.after(PAUSE_MEAN_NANOS, this::poll);
  }

  /**
   * Checks that an index is safe to use as a fencing token. It must not have been returned for
   * another operation. Unless the call started before the last recovery, it must also exceed every
   * index of the lost groups.
   */
  private void checkIndex(long index, String what, boolean startedInCurrentGroup) {
    String other = acknowledged.putIfAbsent(index, what);
    if (other != null) {
      world.fail("index " + index + " was assigned to both " + other + " and " + what);
    } else if (startedInCurrentGroup && index <= lostIndex) {
      world.fail("the index decreased from " + lostIndex + " to " + index + " for " + what);
    }
  }

  private final class Writer {
    private final String name;
    private final ReplicatedLog log;
    private @Nullable Session session;
    private boolean renew;
    private int serial;
    private int servedAfterRecoveries = -1;

    Writer(String name, ReplicatedLog log) {
      this.name = name;
      this.log = log;
    }

    void scheduleNextCall() {
      world.after(random.exponential(PAUSE_MEAN_NANOS), this::call);
    }

    private void call() {
      int recoveriesBefore = recoveryFloors.size();
      String word = name + "-" + ++serial;
      Session open = renew ? null : session;
      renew = false;
      boolean managed = name.equals(WRITERS.getLast());
      byte[] command = ContractTestStateMachine.bytes("tell " + word);
      CompletableFuture<?> call =
          open == null && !managed
              ? log.openSession()
                  .thenAccept(opened -> onSessionOpened(opened, word, recoveriesBefore))
              : (open == null ? log.submit(command) : open.submit(command))
                  .thenAccept(receipt -> onWriteAcknowledged(receipt, word, recoveriesBefore));
      var _ =
          call.whenComplete((result, failure) -> {
            if (managed && failure != null && failure.getCause() instanceof SessionExpired) {
              world.fail("the managed session was not replaced for " + word);
            }
            renew |= failure != null;
            scheduleNextCall();
          });
    }

    private void onSessionOpened(Session opened, String word, int recoveriesBefore) {
      session = opened;
      checkIndex(opened.id(), "the session " + word, recoveriesBefore == recoveryFloors.size());
    }

    private void onWriteAcknowledged(Receipt receipt, String word, int recoveriesBefore) {
      boolean startedInCurrentGroup = recoveriesBefore == recoveryFloors.size();
      checkIndex(receipt.index(), word, startedInCurrentGroup);
      expected.put(receipt.index(), word);
      if (startedInCurrentGroup) {
        servedAfterRecoveries = recoveriesBefore;
        if (!recoveryFloors.isEmpty() && receipt.epoch() <= lostEpoch) {
          world.fail("the epoch decreased from " + lostEpoch + " to " + receipt.epoch());
        }
      }
    }
  }
}
