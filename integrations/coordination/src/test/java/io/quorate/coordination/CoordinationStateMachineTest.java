// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.TestContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinationStateMachineTest {
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final CoordinationStateMachine machine = new CoordinationStateMachine();
  private final TestContext context = new TestContext();
  private long epochOffset;
  private long indexOffset;

  /** The state machine, with a context whose epoch and index can jump. */
  private final StateMachine replica =
      Proxies.of(
          StateMachine.class,
          (proxy, method, arguments) -> machine.apply((byte[]) arguments[0], shiftedContext()));

  @Test
  void grantsInOrderWithRisingTokens() {
    long first = acquire(3);
    assertThat(List.of(acquire(2), acquire(1), acquire(2))).containsOnly(0L);
    apply(new Command.Release("lock", id(3)));
    assertThat(acquire(1)).isZero();
    assertThat(acquire(2)).isGreaterThan(first);
    apply(new Command.Release("lock", id(2)));
    apply(new Command.Release("lock", id(1)));
    assertThat(apply(new Command.Renew("lock", id(1)))).isZero();
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void tokensFollowTheClockSinceVersion3() {
    assertThat(acquire(1)).isEqualTo(context.index());
    apply(new Command.Release("lock", id(1)));
    context.upgrade(machine);

    long token = acquire(2);

    assertThat(token).isEqualTo(ChronoUnit.MICROS.between(Instant.EPOCH, context.time()));
    apply(new Command.Release("lock", id(2)));
    assertThat(acquire(3)).isGreaterThan(token);
  }

  @Test
  void deadHolderAndDeadWaitersExpireTogether() {
    IntStream.range(1, 9).forEach(this::acquire);
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(15);
  }

  @Test
  void renewalEndsTheCountdown() {
    long token = acquire(1);
    context.pass(replica, LEASE);
    assertThat(apply(new Command.Renew("lock", id(1)))).isEqualTo(token);
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(15);
  }

  @Test
  void timeBetweenLeadersDoesNotShortenALease() {
    acquire(1);
    context.pass(replica, Duration.ofSeconds(3));
    epochOffset++;
    context.pass(replica, Duration.ofSeconds(3));
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(12);
  }

  @Test
  void leaseExpiresDespiteFrequentElections() {
    acquire(1);
    AtomicInteger seconds = new AtomicInteger();
    assertThat(secondsUntilGranted(() -> epochOffset = seconds.incrementAndGet() / 3))
        .isBetween(15, 25);
  }

  @Test
  void recoveryEndsLeasesAndWaitsForUnknownHolders() {
    apply(new Command.Acquire("lock", id(1), "ann", Duration.ofSeconds(20), true));
    epochOffset = 1_000_000;
    indexOffset = 1_000_000;
    assertThat(apply(new Command.Renew("lock", id(1)))).isZero();
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(24);
  }

  @Test
  void recoveryWaitsForTheLongestAllowedLease() {
    context.upgrade(machine);
    recover();
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(360);
  }

  @Test
  void upgradeExtendsThePauseOfAnOlderBackup() {
    recover();
    assertThat(acquire(99)).isZero();
    context.next().version(machine.version());
    machine.upgrade(1, shiftedContext());
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(360);
  }

  @Test
  void manyInternalCommandsCauseNoLongPause() {
    context.upgrade(machine);
    epochOffset++;
    indexOffset = 5_000_000;
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(12);
  }

  @ParameterizedTest
  @CsvSource({"1, 24", "30, 36"})
  void operatorShortensThePauseButNotBelowTheRecordedLeases(int stated, int seconds) {
    context.upgrade(machine);
    apply(new Command.ShortenPause(LEASE));
    assertThat(apply(new Command.Acquire("lock", id(1), "ann", LEASE.multipliedBy(2), true)))
        .isPositive();
    recover();
    apply(new Command.ShortenPause(Duration.ofSeconds(stated)));
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(seconds);
  }

  @Test
  void pauseEndsAlthoughItsFirstCommandWasRejected() {
    context.upgrade(machine);
    long token = acquire(1);
    context.timers().clear(); // The holder's timer would also find the pause.
    recover();
    var write =
        new Command.Guarded("lock", id(1), token, new Command.Add("n", 1, Optional.empty()));
    assertThatThrownBy(() -> apply(write)).hasMessageContaining("does not hold");
    assertThat(context.timers()).isEmpty();

    assertThat(secondsUntilGranted(() -> {})).isEqualTo(360);
  }

  private void recover() {
    epochOffset = 1L << 50;
    indexOffset = 1L << 50;
  }

  @Test
  void counterWindowIsFixedAndAWriteReplacesAnExpiry() {
    Command add = new Command.Add("calls", 1, Optional.of(LEASE));
    Table map = new Table(Table.Kind.MAP, "map");
    Command keep = new Command.Put(map, "key", Optional.of(new byte[0]), Optional.empty());
    apply(new Command.Put(map, "key", Optional.of(new byte[0]), Optional.of(LEASE)));
    apply(keep);
    apply(add);
    context.pass(replica, LEASE.minusSeconds(1));
    assertThat(apply(add)).isEqualTo(2);
    context.pass(replica, Duration.ofSeconds(1));
    assertThat(apply(add)).isEqualTo(1);
    assertThat(apply(keep)).as("the entry exists").isEqualTo(1);
  }

  @Test
  void deadParkedWaitersDelayAHandoverOnlyOnce() throws IOException {
    context.upgrade(machine);
    IntStream.range(1, 9).forEach(this::acquire);
    assertThat(apply(new Command.Park("lock", id(1)))).as("the holder is parked").isZero();
    IntStream.range(2, 9).forEach(claim -> apply(new Command.Park("lock", id(claim))));
    restoreSnapshot();

    apply(new Command.Release("lock", id(1)));
    assertThat(apply(new Command.Park("lock", id(2)))).as("parked without a holder").isZero();
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(3);
    context.pass(replica, LEASE.multipliedBy(2));
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void revokedLeaseRunsOutDespiteRenewals() {
    context.upgrade(machine);
    apply(new Command.Revoke("lock", acquire(1)));

    assertThat(
            secondsUntilGranted(() -> {
              assertThat(apply(new Command.Renew("lock", id(1)))).isZero();
              assertThat(apply(new Command.Acquire("lock", id(1), "ann", LEASE, false))).isZero();
            }))
        .isEqualTo(15);
  }

  @Test
  void ephemeralEntryOutlivesAnOutageAndItsPredecessor() {
    context.upgrade(machine);
    var old = new OwnedKey("map", "key", id(1));
    apply(new Command.KeepEntry(old, new byte[1], true));
    apply(new Command.KeepEntry(new OwnedKey("map", "key", id(2)), new byte[2], true));
    apply(new Command.KeepEntry(old, new byte[1], false));
    apply(new Command.DropEntry(old));
    for (int outage = 0; outage < 20; outage++) {
      epochOffset++;
      context.pass(replica, Duration.ofSeconds(3));
    }

    context.pass(replica, Duration.ofSeconds(11));
    assertThat(context.events().size()).as("changes").isEqualTo(2);
    context.pass(replica, Duration.ofSeconds(1));
    assertThat(Change.CODEC.decode(context.events().getLast()).value()).isEmpty();
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void expiringEntriesLeaveTimersForLocks() {
    context.upgrade(machine);
    var row = new Tables.Row(new Value(new byte[0], 1), Optional.of("timer"));
    SortedMap<String, Tables.Row> rows = new TreeMap<>();
    IntStream.range(0, 1000).forEach(key -> rows.put("key" + key, row));
    SortedMap<Table, SortedMap<String, Tables.Row>> maps = new TreeMap<>();
    IntStream.range(0, Tables.EXPIRING_MAX / 1000)
        .forEach(map -> maps.put(new Table(Table.Kind.MAP, "map" + map), rows));
    var tables = new Tables(maps);
    Predicate<String> put =
        key ->
            tables.put(
                new Command.Put(maps.firstKey(), key, Optional.of(new byte[0]), Optional.of(LEASE)),
                context.next());

    assertThatThrownBy(() -> put.test("new")).hasMessageContaining("900000 expiring entries");
    assertThat(put.test("key1")).isTrue();
    tables.remove(maps.firstKey(), "key2", context);
    assertThat(put.test("new")).isFalse();
  }

  private void restoreSnapshot() throws IOException {
    var snapshot = new ByteArrayOutputStream();
    machine.capture().writeTo(snapshot);
    machine.restore(new ByteArrayInputStream(snapshot.toByteArray()), machine.snapshotVersion());
  }

  /** Renaming a command or reordering components would make existing groups unreadable. */
  @Test
  void storedFormatIsUnchanged() throws IOException {
    var put =
        new Command.Put(
            new Table(Table.Kind.MAP, "map"),
            "key",
            Optional.of(new byte[] {7}),
            Optional.of(LEASE));
    List<byte[]> data = new ArrayList<>();
    for (Command command :
        List.of(
            new Command.Acquire("lock", id(1), "ann", LEASE, true),
            new Command.Renew("lock", id(1)),
            new Command.CheckClaim("lock", id(1)),
            new Command.Release("lock", id(2)),
            new Command.ResumeGrants(),
            put,
            new Command.PutIf(put.value(), put),
            new Command.Add("calls", 2, Optional.of(LEASE)),
            new Command.SetCounter("calls", Optional.of(2L), 3))) {
      data.add(Command.CODEC.encode(command));
      data.add(context.apply(machine, data.getLast()));
      context.pass(machine, Duration.ofMillis(1));
    }
    data.addAll(context.events());
    var snapshot = new ByteArrayOutputStream();
    machine.capture().writeTo(snapshot);
    data.add(snapshot.toByteArray());
    List<String> lines = data.stream().map(HexFormat.of()::formatHex).toList();
    try (InputStream stored = requireNonNull(getClass().getResourceAsStream("format-v1.txt"))) {
      assertThat(lines).isEqualTo(new String(stored.readAllBytes(), UTF_8).lines().toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void passesTheTestKit(String backend) {
    simulate(backend, 1, 0);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void passesTheTestKitInOtherJvms(String backend) {
    simulate(backend, 5, 2);
  }

  private static void simulate(String backend, int seeds, int jvms) {
    Simulation.of(backend)
        .machine(CoordinationStateMachine::new)
        .clients(3, (random, client) -> Command.CODEC.encode(randomCommand(random)))
        .queries((random, client) ->
            CoordinationStateMachine.QUERIES.encode(
                new Query(
                    new Table(Table.Kind.values()[random.nextInt(3)], "name0"), Optional.empty())))
        .time(Duration.ofSeconds(8))
        .audit()
        .jvms(jvms)
        .seeds(1, seeds)
        .assertPasses();
  }

  private static Command randomCommand(RandomGenerator random) {
    int claim = random.nextInt(30);
    String name = "name" + claim % 2;
    Optional<Duration> ttl = Optional.of(Duration.ofMillis(200)).filter(_ -> random.nextBoolean());
    Supplier<Optional<byte[]>> values =
        () -> Optional.of(new byte[random.nextInt(2)]).filter(_ -> random.nextBoolean());
    var put =
        new Command.Put(new Table(Table.Kind.MAP, name), "key" + claim % 3, values.get(), ttl);
    var entry = new OwnedKey(name, put.key(), id(claim));
    return switch (random.nextInt(10)) {
      case 0 ->
          new Command.Acquire(name, id(claim), "ann", Duration.ofSeconds(1), random.nextBoolean());
      case 1 -> new Command.Renew(name, id(claim));
      case 2 -> new Command.Release(name, id(claim));
      case 3 -> put;
      case 4 -> new Command.PutIf(values.get(), put);
      case 5 -> new Command.Add(name, 1, ttl);
      case 6 -> new Command.Park(name, id(claim));
      case 7 -> new Command.KeepEntry(entry, new byte[1], random.nextBoolean());
      case 8 -> new Command.DropEntry(entry);
      default -> new Command.SetCounter(name, Optional.of(random.nextLong(3)), 0);
    };
  }

  private int secondsUntilGranted(Runnable everySecond) {
    int seconds = 0;
    for (; acquire(99) == 0 && seconds < 1000; seconds++) {
      everySecond.run();
      context.pass(replica, Duration.ofSeconds(1));
    }
    return seconds;
  }

  private ApplyContext shiftedContext() {
    return Proxies.of(
        ApplyContext.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "epoch" -> context.epoch() + epochOffset;
              case "index" -> context.index() + indexOffset;
              default -> method.invoke(context, arguments);
            });
  }

  private long acquire(int claim) {
    return apply(new Command.Acquire("lock", id(claim), "ann", LEASE, true));
  }

  private long apply(Command command) {
    return CoordinationStateMachine.RESULTS
        .decode(context.apply(replica, Command.CODEC.encode(command)))
        .number();
  }

  private static UUID id(int claim) {
    return new UUID(0, claim);
  }
}
