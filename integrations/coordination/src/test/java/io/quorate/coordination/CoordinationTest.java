// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Key;
import com.google.inject.name.Names;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.Overloaded;
import io.quorate.coordination.guice.CoordinationModule;
import io.quorate.core.client.ResponseFuture;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateClientModule;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.Proxies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the library on a real replica. Clients with injected faults use a {@link ManualClock}.
 * {@link CoordinationStateMachineTest} checks when the group ends a lease.
 */
@Timeout(180)
class CoordinationTest {
  /** So long that a test times out if it depends on an expiry. */
  private static final Duration LONG = Duration.ofMinutes(5);

  /** The method of the log that sends renewals. */
  private static final String RENEW = "submitIdempotent";

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final ManualClock clock = new ManualClock();
  @TempDir private Path directory;
  private LocalCluster group;
  private QuorateClient client;
  private Coordination remote;

  private void start(String backend, String settings) {
    group =
        new LocalCluster(directory, backend, 1, CoordinationStateMachine::new)
            .configure(settings)
            .startAll();
    group.awaitLeader();
    client = group.connect();
    remote = Coordination.of(client.log());
    remote.counter("calls").get(); // Connect now, because lock requests have a short timeout.
  }

  @AfterEach
  void stop() {
    client.close();
    remote.close();
    group.close();
  }

  @Test
  void countersAndMaps() throws Exception {
    start("raft", "");
    SharedCounter counter = remote.counter("same");
    assertThat(counter.compareAndSet(0, 5)).isTrue();
    assertThat(counter.compareAndSet(0, 7)).isFalse();
    counter.watch(value -> events.add("" + value));
    assertThatThrownBy(() -> counter.addAndGet(Long.MAX_VALUE)).isInstanceOf(CommandRejected.class);
    assertThat(counter.incrementAndGet()).isEqualTo(6);
    counter.set(-1);
    counter.reset();
    expect("5", "6", "-1", "0");

    SharedMap<String> map = remote.map("same");
    assertThat(map.putIfAbsent("a", "")).isTrue();
    assertThat(map.putIfAbsent("a", "1")).isFalse();
    assertThat(map.remove("a", "1")).isFalse();
    assertThat(map.entries()).isEqualTo(Map.of("a", ""));
    map.watch((key, value) -> events.add(value.orElse("gone")));
    assertThat(map.withTtl(Duration.ofMillis(1)).compareAndSet("a", "", "2")).isTrue();
    expect("", "2", "gone");
    assertThat(map.get("a")).isEmpty();
  }

  @Test
  @Tag("full")
  void recreatedGroupContinuesAboveTheOldTokens() throws Exception {
    start("raft", "");
    long old = remote.lock("lock").withLease(LONG).acquire().token();
    group.wipe("n1");
    group.start("n1");

    try (QuorateClient other = group.connect();
        Coordination fresh = Coordination.of(other.log())) {
      assertThat(fresh.lock("lock").acquire().token()).isGreaterThan(old);
    }
    assertThatThrownBy(() -> remote.map("map").get("a"))
        .isInstanceOf(Closed.class)
        .hasMessageContaining("unrelated group");
  }

  @Test
  void slowAndThrowingListenerCatchesUp() throws Exception {
    start("raft", "events.retention-count = 2");
    SharedMap<String> map = remote.map("map");
    map.put("a", "old");
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    map.watch((key, value) -> {
      events.add(key + "=" + value.orElse("gone"));
      resume.join();
      throw new IllegalStateException();
    });
    map.remove("a");
    IntStream.range(0, 10).forEach(i -> map.put("b", "" + i));
    resume.complete(true);
    expect("a=old", "a=gone", "b=9");
  }

  @Test
  void abandonedAttemptsLeaveTheLockFree() throws Exception {
    start("raft", "");
    FencedLock lock = remote.lock("lock").withLease(LONG);
    try (Lease held = lock.acquire()) {
      assertThat(lock.tryAcquire(Duration.ZERO)).isEmpty();
      assertThat(lock.tryAcquire(Duration.ofMillis(100))).isEmpty();
    }
    assertThat(lock.holder()).isEmpty();

    Thread caller = Thread.currentThread();
    try (Coordination interrupted =
        withFault(
            "submit",
            call -> {
              caller.interrupt();
              return new CompletableFuture<>();
            })) {
      assertThatThrownBy(interrupted.lock("lock").withLease(LONG)::acquire)
          .isInstanceOf(InterruptedException.class);
      lock.acquire().close();
    }
    try (Coordination unlucky = withFault("submit", CoordinationTest::loseResponse)) {
      assertThatThrownBy(() -> unlucky.lock("lock").withLease(LONG).tryAcquire(Duration.ZERO))
          .isInstanceOf(Indeterminate.class);
      lock.acquire().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"failed", "unanswered", "slow"})
  void leaseSurvivesARenewalThatIs(String fault) throws Exception {
    start("raft", "");
    try (Coordination faulty =
            switch (fault) {
              case "failed" -> withFault(RENEW, CoordinationTest::loseResponse);
              case "unanswered" -> withFault(RENEW, call -> new CompletableFuture<>());
              default ->
                  withFaults(
                      RENEW, call -> clock.after(LONG.dividedBy(3)).thenCompose(due -> call));
            };
        Lease lease = faulty.lock("lock").withLease(LONG).acquire()) {
      clock.pass(LONG.multipliedBy(2));
      assertThat(lease.isHeld()).isTrue();
      assertThat(remote.lock("lock").holder().map(Holder::token)).contains(lease.token());
    }
  }

  @Test
  @Tag("full")
  void renewsAndReleasesAfterItsSessionHasExpired() throws Exception {
    start("raft", "sessions.expire-after = 2 s");
    try (Coordination idle = withFaults(RENEW, call -> call)) {
      try (Lease lease = idle.lock("lock").withLease(LONG).acquire()) {
        Await.until("the session expires", () -> group.node("n1").status().sessions() == 0);
        clock.pass(LONG.multipliedBy(2));
        assertThat(lease.isHeld()).isTrue();
      }
      Await.until("the lock is free", () -> remote.lock("lock").holder().isEmpty());
    }
  }

  @Test
  void clientThatIsTooSlowForItsLeaseDoesNotBlockOthers() throws Exception {
    start("raft", "");
    try (Coordination slow =
        withFaults(
            "submit",
            call -> {
              clock.jump(LONG.dividedBy(2));
              return call;
            })) {
      slow.election("lock").withLease(LONG).join("ann", token -> events.add("elected"), () -> {});
      remote.lock("lock").acquire().close();
    }
    assertThat(events).isEmpty();
  }

  @Test
  void observersDoNotSeeTheHolderInABackup() throws Exception {
    start("raft", "");
    String backup = directory.resolve("backup").toString();

    try (Lease old = remote.lock("lock").withLease(LONG).acquire()) {
      group.backUp(backup);
    }
    group.wipe("n1");
    group.restore(backup);
    group.start("n1");
    assertThat(remote.lock("lock").holder()).isEmpty();
    assertThat(remote.recoveryPause()).isGreaterThan(Duration.ofMinutes(5));
  }

  @Test
  void disconnectedLeaderIsRevokedFirstAndJoinsAgain() throws Exception {
    start("raft", "");
    try (Coordination cutOff = withoutRenewalResponses()) {
      cutOff
          .election("lock")
          .withLease(LONG)
          .join(
              "ann",
              token -> {
                events.add("elected");
                new CountDownLatch(1).await();
              },
              () -> events.add("revoked"));
      expect("elected");
      clock.pass(LONG);
      try (Lease next = remote.lock("lock").acquire()) {
        assertThat(events.poll()).isEqualTo("revoked");
      }
      clock.awaitTimer();
      clock.pass(LONG.dividedBy(4));
      expect("elected");
    }
    expect("revoked");
  }

  @Test
  void holderIsNotifiedBeforeExpiryDespiteABlockedListener() throws Exception {
    start("raft", "");
    Semaphore blocked = new Semaphore(0);
    try (Coordination cutOff = withoutRenewalResponses()) {
      Lease lease = cutOff.lock("lock").withLease(LONG).acquire();
      lease.onLost(blocked::acquireUninterruptibly);
      lease.onLost(() -> events.add("lost"));
      clock.pass(LONG.minusNanos(1));
      assertThat(lease.isHeld()).isTrue();
      clock.pass(Duration.ofNanos(1));
      assertThat(lease.isHeld()).isFalse();
      expect("lost");
      assertThat(remote.lock("lock").holder().map(Holder::token)).contains(lease.token());
      blocked.release();
    }
  }

  @Test
  @Tag("full")
  void leaseOfADisconnectedHolderExpiresInRealTime() throws Exception {
    start("raft", "");
    try (Coordination cutOff =
        Coordination.of(faultyLog(RENEW, call -> new CompletableFuture<>()))) {
      Lease lease = cutOff.lock("lock").withLease(Duration.ofSeconds(1)).acquire();
      lease.onLost(() -> events.add("lost"));
      assertThat(remote.lock("lock").acquire().token()).isGreaterThan(lease.token());
      assertThat(lease.isHeld()).isFalse();
      expect("lost");
    }
  }

  @Test
  @Timeout(60) // Less than a waiter's renewal interval, so the waiters must be notified.
  void leadershipPassesInOrderAndSkipsAFailingCandidate() throws Exception {
    start("raft", "");
    LeaderElection election = remote.election("jobs").withLease(LONG);
    election.watch(leader -> leader.ifPresent(each -> events.add(each.name())));
    Candidate ann = election.join("ann");
    election.join("leaves").close();
    election.join(
        "ben",
        token -> {
          throw new IOException();
        },
        () -> {});
    Candidate eve = election.join("eve");
    Await.until("ann leads", ann::isLeader);
    ann.close();
    expect("ann", "ben", "eve");
    Await.until("eve leads", eve::isLeader);
    assertThat(ann.isLeader()).isFalse();
    remote.close();
    assertThatThrownBy(election::leader).isInstanceOf(Closed.class);
    assertThat(Coordination.of(client.log()).election("jobs").leader()).isEmpty();
  }

  @Test
  void closingTheClientLeavesTheLockToItsHolder() throws Exception {
    start("raft", "");
    Coordination leaving = Coordination.of(client.log());
    try (Lease lease = leaving.lock("lock").withLease(LONG).acquire()) {
      lease.onLost(() -> events.add("lost"));
      leaving.close();
      assertThat(events).containsExactly("lost");
      assertThat(remote.lock("lock").tryAcquire(Duration.ZERO)).isEmpty();
    }
    assertThat(remote.locks()).isEmpty();
  }

  @Test
  void threadThatWaitsForItsOwnLockGetsAWarning() throws Exception {
    start("raft", "");
    var system = new SystemRuntime();
    var observed =
        Proxies.of(
            ClientRuntime.class,
            (proxy, method, arguments) -> {
              if (method.getName().equals("start")) {
                events.add((String) arguments[0]);
              }
              return method.invoke(system, arguments);
            });
    try (var nested = new Coordination(new GroupClient(client.log(), observed, UUID::randomUUID));
        Lease outer = nested.lock("lock").withLease(LONG).acquire()) {
      assertThat(nested.lock("lock").tryAcquire(Duration.ofMillis(200))).isEmpty();
      expect("logging");
    }
  }

  @Test
  void revokedHolderCannotWriteButKeepsOthersOut() throws Exception {
    start("raft", "");
    try (Coordination holder = withFaults(RENEW, call -> call);
        Lease lease = holder.lock("lock").withOwner("ann").withLease(LONG).acquire()) {
      SharedMap<String> map = holder.map("map").guardedBy(lease).withTtl(LONG);
      SharedCounter counter = holder.counter("runs").guardedBy(lease);
      map.put("a", "ann");
      remote
          .election("lock")
          .joinWithLease(
              "ben",
              next -> events.add("run " + remote.counter("runs").guardedBy(next).incrementAndGet()),
              () -> {});

      assertThat(remote.lock("lock").revoke(lease.token() + 1)).isFalse();
      assertThat(remote.lock("lock").revoke(lease.token())).isTrue();
      assertThatThrownBy(() -> map.remove("a")).hasMessageContaining("does not hold lock lock");
      assertThatThrownBy(counter::incrementAndGet).isInstanceOf(CommandRejected.class);
      clock.pass(LONG.dividedBy(4));
      assertThat(lease.isHeld()).isFalse();
      assertThat(remote.locks())
          .containsExactly(
              new LockStatus(
                  "lock", Optional.of(new Holder("ann", lease.token())), true, List.of("ben")));
    }
    expect("run 1");
    assertThat(remote.map("map").get("a")).contains("ann");
  }

  @ParameterizedTest
  @ValueSource(strings = {"submit", "read"})
  void interruptEndsACall(String method) {
    start("raft", "");
    try (Coordination stalled =
        withFaults(
            method,
            call -> {
              Thread.currentThread().interrupt();
              return new CompletableFuture<>();
            })) {
      SharedCounter counter = stalled.counter("calls");
      assertThatThrownBy(() -> counter.set(counter.get()))
          .isInstanceOf(method.equals("read") ? Closed.class : Indeterminate.class);
      assertThatThrownBy(counter::incrementAndGet).isInstanceOf(Closed.class);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(remote.counter("calls").get()).isZero();
  }

  @Test
  void ephemeralEntryIsRestoredAndEndsWithItsClient() throws Exception {
    start("raft", "");
    remote.map("workers").watch((key, value) -> events.add(value.orElse("gone")));
    try (Coordination worker = withFaults(RENEW, call -> call)) {
      worker.map("workers").putEphemeral("w1", "idle").set("busy");
      remote.map("workers").remove("w1");
      clock.pass(LeaseTiming.DEFAULT.dividedBy(4));
      expect("idle", "busy", "gone", "busy");
    }
    assertThat(remote.map("workers").entries()).isEmpty();
  }

  @Test
  void renewingAndClosingCostOneCommandForAllEphemeralEntries() {
    start("raft", "");
    List<Command> sent = new CopyOnWriteArrayList<>();
    try (Coordination worker = recording(sent)) {
      IntStream.range(0, 50).forEach(i -> worker.map("workers").putEphemeral("w" + i, "up"));
      sent.clear();
      clock.pass(LeaseTiming.DEFAULT);
      assertThat(remote.map("workers").entries()).hasSize(50);
    }
    assertThat(sent).hasSize(5).last().isInstanceOf(Command.RemoveOwner.class);
    assertThat(remote.map("workers").entries()).isEmpty();
  }

  @Test
  void closeRetriesARefusedRemovalOfTheEphemeralEntries() {
    start("raft", "");
    ReplicatedLog log = group.node("n1").log();
    AtomicBoolean full = new AtomicBoolean();
    var overloaded =
        Proxies.of(
            ReplicatedLog.class,
            (proxy, method, arguments) ->
                method.getName().equals("submit") && full.getAndSet(false)
                    ? CompletableFuture.failedFuture(
                        new Overloaded("too many calls", Duration.ZERO))
                    : method.invoke(log, arguments));
    try (Coordination worker = Coordination.of(overloaded)) {
      worker.map("workers").putEphemeral("w1", "up");
      full.set(true);
    }
    assertThat(remote.map("workers").entries()).isEmpty();
  }

  @Test
  void onlyTheNextOfTheParkedWaitersWrites() throws Exception {
    start("raft", "");
    List<Command> sent = new CopyOnWriteArrayList<>();
    try (Coordination pods = recording(sent)) {
      Lease lease = remote.lock("jobs").withLease(LONG).acquire();
      for (int i = 0; i < 10; i++) {
        String name = "pod" + i;
        pods.election("jobs").withLease(LONG).join(name, token -> events.add(name), () -> {});
      }
      clock.pass(LONG);
      sent.clear();
      lease.close();
      expect("pod0");
      assertThat(sent).hasExactlyElementsOfTypes(Command.Renew.class, Command.Acquire.class);
    }
  }

  @Test
  void idleCandidatesDoNotWriteAndKeepTheirOrder() throws Exception {
    start("raft", "");
    AtomicInteger calls = new AtomicInteger();
    try (Coordination pods =
        withFaults(
            "submit",
            call -> {
              calls.incrementAndGet();
              return call;
            })) {
      Lease lease = remote.lock("jobs").withLease(LONG).acquire();
      for (String name : List.of("ann", "ben", "eve")) {
        pods.election("jobs").withLease(LONG).join(name, token -> events.add(name), () -> {});
      }
      clock.pass(LeaseTiming.PARKED_RENEWAL.minusSeconds(1));
      assertThat(calls).hasValue(3);
      lease.close();
      expect("ann");
    }
  }

  @Test
  void blockedCallbackExecutorDoesNotDelayResponses() throws Exception {
    start("raft", "");
    var log =
        faultyLog(
            "submit",
            call -> {
              var response = new ResponseFuture<Object>(neverRun -> {});
              var _ = call.thenAccept(response::setResult);
              return response;
            });
    try (Coordination blocked = Coordination.of(log);
        Lease lease = blocked.lock("lock").withLease(LONG).acquire()) {
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void readerCanOnlyObserve() throws Exception {
    start(
        "raft",
        "access { read = [anybody], operate = [ann], tokens.ann = " + "a".repeat(64) + " }");
    remote.election("jobs").watch(leader -> events.add(leader.map(Holder::name).orElse("none")));
    assertThatThrownBy(() -> remote.election("jobs").join("eve"))
        .hasMessageContaining("not authorized to write");
    assertThatThrownBy(remote.lock("jobs")::acquire)
        .hasMessageContaining("not authorized to write");
    try (Coordination embedded = Coordination.of(group.node("n1").log())) {
      embedded.election("jobs").join("ann");
    }
    expect("none", "ann", "none");
  }

  @Test
  void guiceBindsAnAnnotatedGroup() {
    start("raft", "");
    var name = Names.named("locks");
    var injector =
        Guice.createInjector(
            QuorateClientModule.builder(group.config("n1").groupConfig())
                .annotatedWith(name)
                .build(),
            new CoordinationModule().annotatedWith(name));
    try (var connection = injector.getInstance(Key.get(QuorateClient.class, name));
        var injected = injector.getInstance(Key.get(Coordination.class, name))) {
      injected.counter("calls").set(3);
    }
    assertThat(remote.counter("calls").get()).isEqualTo(3);
  }

  @Test
  @Tag("full")
  void leaseSurvivesBackendSwitches() throws Exception {
    start("s3", "");
    for (String backend : List.of("vsr", "paxos", "raft")) {
      Lease lease = remote.lock("lock").withLease(LONG).acquire();
      client.switchBackend(BackendSwitchOptions.to(backend, group.configFile()));
      remote.counter("switches").incrementAndGet();
      assertThat(remote.lock("lock").holder().map(Holder::token)).contains(lease.token());
      lease.close();
      try (Lease next = remote.lock("lock").acquire()) {
        assertThat(next.token()).isGreaterThan(lease.token());
      }
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void restoringAnOldBackupTwiceKeepsTokensRisingAndHoldersApart(String backend) throws Exception {
    start(backend, "");
    String backup = directory.resolve("backup").toString();

    remote.counter("calls").set(1);
    group.backUp(backup);
    Lease previous = remote.lock("lock").acquire();
    for (int round = 0; round < 2; round++) {
      group.wipe("n1");
      if (backend.equals("s3")) {
        group.set("s3.prefix", "restore" + round);
      }
      group.restore(backup);
      Coordination restored = Coordination.of(group.start("n1").log());
      restored.shortenRecoveryPause(LeaseTiming.DEFAULT);
      Lease next = restored.lock("lock").acquire();
      assertThat(previous.isHeld()).isFalse();
      assertThat(next.token()).isGreaterThan(previous.token());
      previous = next;
    }
    previous.close();
  }

  private static CompletableFuture<?> loseResponse(CompletableFuture<?> call) {
    return call.thenCompose(_ -> CompletableFuture.failedFuture(new Indeterminate("lost")));
  }

  /** Returns an embedded client whose first call of a method is sent, but gets another response. */
  private Coordination withFault(String name, UnaryOperator<CompletableFuture<?>> fault) {
    AtomicBoolean injected = new AtomicBoolean();
    return withFaults(name, call -> injected.getAndSet(true) ? call : fault.apply(call));
  }

  private Coordination withoutRenewalResponses() {
    return withFaults(RENEW, call -> new CompletableFuture<>());
  }

  private Coordination withFaults(String name, UnaryOperator<CompletableFuture<?>> fault) {
    return new Coordination(new GroupClient(faultyLog(name, fault), clock, UUID::randomUUID));
  }

  private Coordination recording(List<Command> sent) {
    ReplicatedLog log = faultyLog(RENEW, call -> call);
    var recorder =
        Proxies.of(
            ReplicatedLog.class,
            (proxy, method, arguments) -> {
              if (method.getName().startsWith("submit")) {
                sent.add(Command.CODEC.decode((byte[]) arguments[0]));
              }
              return method.invoke(log, arguments);
            });
    return new Coordination(new GroupClient(recorder, clock, UUID::randomUUID));
  }

  private ReplicatedLog faultyLog(String name, UnaryOperator<CompletableFuture<?>> fault) {
    ReplicatedLog log = group.node("n1").log();
    return Proxies.of(
        ReplicatedLog.class,
        (proxy, method, arguments) -> {
          Object result = method.invoke(log, arguments);
          if (method.getName().equals(RENEW)) {
            // The group's own work must take no time on the manual clock.
            var call = (CompletableFuture<?>) result;
            result = call.handle((receipt, failure) -> call).join();
          }
          return method.getName().equals(name)
              ? fault.apply((CompletableFuture<?>) result)
              : result;
        });
  }

  private void expect(String... expected) throws InterruptedException {
    for (String event : expected) {
      assertThat(events.take()).isEqualTo(event);
    }
  }
}
