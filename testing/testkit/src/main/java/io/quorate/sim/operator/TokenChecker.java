// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.SessionExpired;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients that outlive every disaster behind a load balancer, and checks that the indexes,
 * session ids and epochs that they get are safe to use as fencing tokens.
 */
final class TokenChecker {
  private static final long PAUSE_MEAN_NANOS = 100 * Fleet.MILLI;

  private final Fleet fleet;
  private final World world;
  private final HistoryChecker checker;
  private final SimRandom random;
  private final List<Writer> writers = new ArrayList<>();
  private final ApplicationClient watcher;

  /** The operation that was acknowledged at each index, in any history. */
  private final Map<Long, String> acknowledged = new HashMap<>();

  private int losses;
  private long lostIndex;
  private long lostEpoch = -1;

  TokenChecker(Fleet fleet, HistoryChecker checker, ReadChecker reads) {
    this.fleet = fleet;
    this.checker = checker;
    world = fleet.world();
    random = world.random("tokens");
    for (int i = 1; i <= 3; i++) {
      writers.add(new Writer("writer" + i, /* managed= */ i == 3));
    }
    writers.forEach(Writer::scheduleNextCall);
    watcher =
        new ApplicationClient(
            world, checker, reads, "watcher", connect("watcher"), /* watches= */ true);
    watcher.pollWatch();
    world.every(PAUSE_MEAN_NANOS, watcher::pollWatch);
  }

  private LogClient connect(String name) {
    return SimClients.following(fleet::cluster, name, KvClient.PATIENT);
  }

  /** Records the tokens that a group has issued, once all of its machines are down. */
  void onLost(Oracle log) {
    losses++;
    lostIndex = Math.max(lostIndex, log.lastIndex());
    log.leaders().keySet().forEach(epoch -> lostEpoch = Math.max(lostEpoch, epoch));
  }

  /**
   * Leaves a replica with the first writer only, which opens several sessions at once. If the
   * replica is a deposed leader, they take indexes that the majority uses for other commands.
   *
   * @return the links that were cut
   */
  List<Link> isolateWithWriter(SimNode isolated) {
    List<Link> cut = new ArrayList<>();
    SimNetwork network = fleet.cluster().network();
    for (Writer writer : writers) {
      for (SimNode machine : fleet.machines(SimNode::isUp)) {
        if (machine.equals(isolated) != writer.equals(writers.getFirst())) {
          cut.add(network.link(writer.name, machine.toString()));
          cut.add(network.link(machine.toString(), writer.name));
        }
      }
    }
    cut.forEach(Link::cut);
    for (int i = 0; i < 10; i++) {
      var _ = writers.getFirst().openSession();
    }
    return cut;
  }

  /** Returns true once the current group has served all writers, and the watch has seen a state. */
  boolean allServed(String state) {
    return writers.stream().allMatch(writer -> writer.servedAfterLosses == losses)
        && watcher.hasWatched(state);
  }

  /**
   * Checks that an index was not returned for another operation. Unless the call started before the
   * last loss, it must also exceed every index of the lost groups.
   */
  private void checkIndex(long index, String what, int lossesAtStart) {
    String other = acknowledged.putIfAbsent(index, what);
    if (other != null) {
      world.fail("index " + index + " was assigned to both " + other + " and " + what);
    } else if (lossesAtStart == losses && index <= lostIndex) {
      world.fail("the index decreased from " + lostIndex + " to " + index + " for " + what);
    }
  }

  private final class Writer {
    private final String name;
    private final boolean managed;
    private final LogClient log;
    private @Nullable Session session;
    private int servedAfterLosses = -1;

    Writer(String name, boolean managed) {
      this.name = name;
      this.managed = managed;
      log = connect(name);
    }

    void scheduleNextCall() {
      world.after(random.exponential(PAUSE_MEAN_NANOS), this::call);
    }

    CompletableFuture<?> openSession() {
      int before = losses;
      return log.openSession()
          .thenAccept(opened -> {
            session = opened;
            checkIndex(opened.id(), "a session of " + name, before);
          });
    }

    private void call() {
      if (checker.isQuiet()) {
        scheduleNextCall();
        return;
      }
      int before = losses;
      Session open = session;
      CompletableFuture<?> call =
          open == null && !managed
              ? openSession()
              : checker
                  .submit(name, open == null ? log::submit : open::submit)
                  .thenAccept(receipt -> onReceipt(receipt, before));
      var _ =
          call.whenComplete((_, failure) -> {
            if (managed && failure != null && failure.getCause() instanceof SessionExpired) {
              world.fail("the managed session of " + name + " was not replaced");
            }
            if (failure != null) {
              session = null;
            }
            scheduleNextCall();
          });
    }

    private void onReceipt(Receipt receipt, int before) {
      checkIndex(receipt.index(), "a command of " + name, before);
      if (before == losses) {
        servedAfterLosses = losses;
        if (receipt.epoch() <= lostEpoch) {
          world.fail("the epoch decreased from " + lostEpoch + " to " + receipt.epoch());
        }
      }
    }
  }
}
