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
import io.quorate.coordination.guice.CoordinationModule;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateClientModule;
import io.quorate.node.backup.BackupProgress;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the library on a real replica, with an embedded and a remote client. */
@Timeout(180)
class CoordinationTest {
  private static final Duration SHORT = Duration.ofSeconds(2);

  /** So long that a test times out if it depends on an expiry. */
  private static final Duration LONG = Duration.ofMinutes(5);

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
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

    try (Coordination interrupted =
        withFault(
            "submit",
            call -> {
              Thread.currentThread().interrupt();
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

  @Test
  void renewsAfterATimeoutAndWithoutASession() throws Exception {
    start("raft", "sessions.expire-after = 2 s");
    Duration time = Duration.ofSeconds(4);
    try (Coordination unlucky = withFault("submitIdempotent", CoordinationTest::loseResponse);
        Coordination stalled = withFault("submitIdempotent", call -> new CompletableFuture<>());
        Coordination slow = withSlowResponses("submitIdempotent", time.dividedBy(3));
        Lease lease = unlucky.lock("lock").withLease(time).acquire();
        Lease stalledLease = stalled.lock("stalled").withLease(time).acquire();
        Lease slowLease = slow.lock("slow").withLease(time).acquire()) {
      assertThat(remote.lock("lock").tryAcquire(Duration.ofSeconds(7))).isEmpty();
      assertThat(lease.isHeld()).as("after a failed renewal").isTrue();
      assertThat(slowLease.isHeld()).as("with slow renewals").isTrue();
      assertThat(stalledLease.isHeld()).as("after an unanswered renewal").isTrue();
    }
    assertThat(remote.lock("lock").holder()).isEmpty();
  }

  @Test
  void clientThatIsTooSlowForItsLeaseDoesNotBlockOthers() throws Exception {
    start("raft", "");
    try (Coordination slow = withSlowResponses("submit", Duration.ofMillis(550))) {
      slow.election("lock").withLease(Duration.ofSeconds(1)).join("ann");
      remote.lock("lock").tryAcquire(Duration.ofSeconds(30)).orElseThrow().close();
    }
  }

  @Test
  void observersDoNotSeeTheHolderInABackup() throws Exception {
    start("raft", "");
    String backup = directory.resolve("backup").toString();
    Backups backups = Backups.configured(group.configFile(), Map.of());
    try (Lease old = remote.lock("lock").withLease(LONG).acquire()) {
      backups.take(client, backup, BackupProgress.NONE);
    }
    group.wipe("n1");
    backups
        .planRestore(backup, group.configFile(), Map.of(), Optional.empty(), OptionalLong.empty())
        .carryOut(BackupProgress.NONE);
    group.start("n1");
    assertThat(remote.lock("lock").holder()).isEmpty();
  }

  @Test
  void disconnectedLeaderIsRevokedFirstAndJoinsAgain() throws Exception {
    start("raft", "");
    try (Coordination cutOff = withoutRenewalResponses()) {
      cutOff
          .election("lock")
          .withLease(SHORT)
          .join(
              "ann",
              token -> {
                events.add("elected");
                new CountDownLatch(1).await();
              },
              () -> events.add("revoked"));
      expect("elected");
      try (Lease next = remote.lock("lock").acquire()) {
        assertThat(events.poll()).isEqualTo("revoked");
      }
      expect("elected");
    }
    expect("revoked");
  }

  @Test
  void holderIsNotifiedBeforeExpiryDespiteABlockedListener() throws Exception {
    start("raft", "");
    Semaphore blocked = new Semaphore(0);
    try (Coordination cutOff = withoutRenewalResponses()) {
      Lease lease = cutOff.lock("lock").withLease(SHORT).acquire();
      lease.onLost(blocked::acquireUninterruptibly);
      lease.onLost(() -> events.add("lost"));
      assertThat(remote.lock("lock").acquire().token()).isGreaterThan(lease.token());
      assertThat(events).containsExactly("lost");
      blocked.release();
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
  void leaseSurvivesBackendSwitches() throws Exception {
    start("s3", "");
    for (String backend : List.of("vsr", "paxos", "raft")) {
      Lease lease = remote.lock("lock").withLease(LONG).tryAcquire(Duration.ZERO).orElseThrow();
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
    Backups backups = Backups.configured(group.configFile(), Map.of());
    remote.counter("calls").set(1);
    backups.take(client, backup, BackupProgress.NONE);
    Lease previous = remote.lock("lock").acquire();
    for (int round = 0; round < 2; round++) {
      group.wipe("n1");
      if (backend.equals("s3")) {
        group.set("s3.prefix", "restore" + round);
      }
      backups
          .planRestore(backup, group.configFile(), Map.of(), Optional.empty(), OptionalLong.empty())
          .carryOut(BackupProgress.NONE);
      Lease next = Coordination.of(group.start("n1").log()).lock("lock").acquire();
      assertThat(previous.isHeld()).isFalse();
      assertThat(next.token()).isGreaterThan(previous.token());
      previous = next;
    }
    previous.close();
  }

  private static CompletableFuture<?> loseResponse(CompletableFuture<?> call) {
    return call.thenCompose(unused -> CompletableFuture.failedFuture(new Indeterminate("lost")));
  }

  /** Returns an embedded client whose first call of a method is sent, but gets another response. */
  private Coordination withFault(String name, UnaryOperator<CompletableFuture<?>> fault) {
    AtomicBoolean injected = new AtomicBoolean();
    return withFaults(name, call -> injected.getAndSet(true) ? call : fault.apply(call));
  }

  private Coordination withoutRenewalResponses() {
    return withFaults("submitIdempotent", call -> new CompletableFuture<>());
  }

  private Coordination withSlowResponses(String name, Duration delay) {
    var delayed = CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS);
    return withFaults(name, call -> call.thenApplyAsync(result -> result, delayed));
  }

  private Coordination withFaults(String name, UnaryOperator<CompletableFuture<?>> fault) {
    ReplicatedLog log = group.node("n1").log();
    return Coordination.of(
        Proxies.of(
            ReplicatedLog.class,
            (proxy, method, arguments) -> {
              Object result = method.invoke(log, arguments);
              return method.getName().equals(name)
                  ? fault.apply((CompletableFuture<?>) result)
                  : result;
            }));
  }

  private void expect(String... expected) throws InterruptedException {
    for (String event : expected) {
      assertThat(events.take()).isEqualTo(event);
    }
  }
}
