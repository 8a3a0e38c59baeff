// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package released;

import static released.Jobs.expect;

import io.quorate.api.error.CommandRejected;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.coordination.Lease;
import io.quorate.coordination.LockStatus;
import io.quorate.node.QuorateNode;
import io.quorate.node.Replay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * A program that uses version 2 of the coordination state machine. {@code Workers store} leaves
 * parked waiters, revoked holders, ephemeral entries and guarded writes, both in a snapshot and in
 * the log after it. {@code Workers resume} checks them.
 */
public final class Workers {
  /** The countdown of a dead claim starts after the restart, so this outlasts the check. */
  private static final Duration LEASE = Duration.ofMinutes(2);

  private Workers() {}

  public static void main(String[] args) throws Exception {
    if (args[0].equals("store")) {
      QuorateNode node = Jobs.start();
      Coordination jobs = Coordination.of(node.log());
      write(jobs, "snapshot");
      node.takeSnapshot().join();
      write(jobs, "log");
      Runtime.getRuntime().halt(0);
    }
    Replay.of("data/jobs/n1").assertMatches(new CoordinationStateMachine());
    try (QuorateNode node = Jobs.start();
        Coordination jobs = Coordination.of(node.log())) {
      expect(Map.of("snapshot", "busy", "log", "busy"), jobs.map("workers").entries());
      check(jobs, "snapshot");
      check(jobs, "log");
      awaitExpiry(jobs);
    }
    System.out.println("waiters, ephemeral entries and guarded writes were kept");
  }

  private static void write(Coordination jobs, String name) throws Exception {
    Lease held = jobs.lock(name).withOwner("ann").withLease(LEASE).acquire();
    jobs.election(name).withLease(LEASE).join("ben");
    Thread.sleep(LEASE.dividedBy(3)); // A waiter parks after a quarter of its lease.

    jobs.map(name).guardedBy(held).put("cursor", "数");
    jobs.counter(name).guardedBy(held).addAndGet(7);
    Lease revoked = jobs.lock(name + " revoked").withOwner("cem").withLease(LEASE).acquire();
    expect(true, jobs.lock(name + " revoked").revoke(revoked.token()));
    try {
      jobs.map(name).guardedBy(revoked).put("cursor", "too late");
      throw new AssertionError("a revoked lease guarded a write");
    } catch (CommandRejected e) {
      expect("LEASE_ENDED", e.reason());
    }

    jobs.map("workers").putEphemeral(name, "idle").set("busy");
    jobs.map("workers").putEphemeral(name + " closed", "idle").close();
  }

  private static void check(Coordination jobs, String name) {
    LockStatus held = status(jobs, name);
    expect("ann", held.holder().orElseThrow().name());
    expect(false, held.revoked());
    expect(List.of("ben"), held.waiters());
    expect(true, status(jobs, name + " revoked").revoked());
    expect(Optional.of("数"), jobs.map(name).get("cursor"));
    expect(8L, jobs.counter(name).incrementAndGet());
  }

  private static LockStatus status(Coordination jobs, String name) {
    return jobs.locks().stream().filter(lock -> lock.name().equals(name)).findAny().orElseThrow();
  }

  /** Waits until the group removes both ephemeral entries, whose client is dead. */
  private static void awaitExpiry(Coordination jobs) throws InterruptedException {
    CountDownLatch removed = new CountDownLatch(2);
    try (var watch =
        jobs.map("workers")
            .watch((key, value) -> {
              if (value.isEmpty()) {
                removed.countDown();
              }
            })) {
      removed.await();
    }
  }
}
