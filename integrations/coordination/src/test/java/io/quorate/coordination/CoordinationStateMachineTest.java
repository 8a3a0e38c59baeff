// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.Simulation;
import io.quorate.sim.local.Proxies;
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
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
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
  private static final Table MAP = new Table(Table.Kind.MAP, "map");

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
  void version2WakesAllParkedWaitersWithoutAnEvent() {
    context.version(2);
    parkBehindAHolder(8);

    apply(new Command.Release("lock", id(1)));

    assertThat(context.events().size()).as("the grant and its end").isEqualTo(2);
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(3);
  }

  @Test
  void handoverWakesOnlyTheNextWaiter() throws IOException {
    context.upgrade(machine);
    parkBehindAHolder(50);
    restoreSnapshot();

    for (int next = 2; next <= 50; next++) {
      context.events().clear();
      apply(new Command.Release("lock", id(next - 1)));
      assertThat(woken()).containsExactly(id(next));
      assertThat(apply(new Command.Renew("lock", id(next)))).isPositive();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "101, 6", "102, 9"})
  void deadParkedWaitersAreSkippedTogether(int dead, int seconds) {
    context.upgrade(machine);
    parkBehindAHolder(1 + dead);

    apply(new Command.Release("lock", id(1)));

    assertThat(apply(new Command.Park("lock", id(2)))).as("parked without a holder").isZero();
    assertThat(secondsUntilGranted(() -> {})).isEqualTo(seconds);
    context.pass(replica, LEASE.multipliedBy(2));
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void skippedWaiterKeepsItsPlaceAndWakesOnlyAFewOthers() {
    context.upgrade(machine);
    parkBehindAHolder(300);
    apply(new Command.Release("lock", id(1)));

    context.pass(replica, Duration.ofSeconds(3));

    assertThat(woken()).hasSize(101);
    assertThat(apply(new Command.Renew("lock", id(4)))).isZero();
    assertThat(apply(new Command.Renew("lock", id(3)))).isPositive();
    assertThat(apply(new Command.Renew("lock", id(2)))).isZero();
    apply(new Command.Release("lock", id(3)));
    assertThat(apply(new Command.Renew("lock", id(2)))).isPositive();
  }

  @Test
  void waiterIsWokenIfALateRenewalUndoesItsParking() {
    context.upgrade(machine);
    parkBehindAHolder(2);
    apply(new Command.Renew("lock", id(2)));

    holdFor(Duration.ofSeconds(4));

    assertThat(woken()).containsExactly(id(2));
    assertThat(Change.CODEC.decode(context.events().getLast()).value())
        .as("watchers still see the holder")
        .hasValueSatisfying(value -> assertThat(Grant.of(value).claim()).isEqualTo(id(1)));
  }

  @Test
  void parkedWaiterIsWokenBeforeItExpires() {
    context.upgrade(machine);
    parkBehindAHolder(2);

    holdFor(LeaseTiming.PARKED_RENEWAL.multipliedBy(2).plus(LEASE));

    assertThat(woken()).containsExactly(id(2));
  }

  private void holdFor(Duration time) {
    for (long seconds = 0; seconds < time.toSeconds(); seconds += 2) {
      assertThat(apply(new Command.Renew("lock", id(1)))).isPositive();
      context.pass(replica, Duration.ofSeconds(2));
    }
  }

  private void parkBehindAHolder(int lastClaim) {
    IntStream.rangeClosed(1, lastClaim).forEach(this::acquire);
    assertThat(apply(new Command.Park("lock", id(1)))).as("the holder is parked").isZero();
    IntStream.rangeClosed(2, lastClaim)
        .forEach(claim -> apply(new Command.Park("lock", id(claim))));
  }

  private List<UUID> woken() {
    return context.events().stream()
        .flatMap(event -> Change.CODEC.decode(event).woken().stream())
        .toList();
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
  void entriesOfAnOwnerShareOneTimerAndOutliveAnOutage() throws IOException {
    context.upgrade(machine);
    long incarnation = putEphemeral(1, "a", "ann", true);
    assertThat(putEphemeral(1, "b", "ann", true)).isEqualTo(incarnation);
    assertThat(context.timers()).hasSize(1);
    restoreSnapshot();
    for (int outage = 0; outage < 20; outage++) {
      epochOffset++;
      context.pass(replica, Duration.ofSeconds(3));
    }
    assertThat(apply(new Command.RenewOwner(id(1)))).isEqualTo(incarnation);

    context.pass(replica, Duration.ofSeconds(14));
    assertThat(entries()).containsOnlyKeys("a", "b");
    context.pass(replica, Duration.ofSeconds(1));
    assertThat(entries()).isEmpty();
    assertThat(context.timers()).isEmpty();
    assertThat(apply(new Command.RenewOwner(id(1)))).isZero();
    assertThat(putEphemeral(1, "a", "ann", false)).isGreaterThan(incarnation);
  }

  @Test
  void renewalRestoresAnEntryButLeavesAnotherValueAlone() throws IOException {
    context.upgrade(machine);
    putEphemeral(1, "a", "ann", true);
    putEphemeral(2, "a", "ben", true);
    putEphemeral(3, "a", "eve", false);
    apply(new Command.RenewOwner(id(1)));
    apply(new Command.RemoveOwner(id(3)));
    assertThat(entries()).isEqualTo(Map.of("a", "ben"));
    restoreSnapshot();

    apply(new Command.RemoveEphemeral(new EphemeralKey(id(2), 1, "map", "a")));
    assertThat(entries()).isEmpty();
    apply(new Command.RenewOwner(id(1)));
    assertThat(entries()).isEqualTo(Map.of("a", "ann"));

    apply(new Command.Put(MAP, "a", Optional.of("plain".getBytes(UTF_8)), Optional.empty()));
    apply(new Command.RemoveEphemeral(new EphemeralKey(id(1), 1, "map", "a")));
    assertThat(entries()).isEqualTo(Map.of("a", "plain"));
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void renewalAfterARecoveryRemovesTheRevertedEntries() {
    context.upgrade(machine);
    putEphemeral(1, "closed after the backup", "ann", true);
    recover();

    assertThat(apply(new Command.RenewOwner(id(1)))).isZero();
    assertThat(entries()).isEmpty();
  }

  /** A client whose entries are short-lived may never send a renewal. */
  @Test
  void writeAfterARecoveryRemovesTheRevertedEntries() {
    context.upgrade(machine);
    long incarnation = putEphemeral(1, "closed after the backup", "ann", true);
    putEphemeral(1, "open", "ann", true);
    recover();

    long next = putEphemeral(1, "open", "ann", true);

    assertThat(entries()).containsOnlyKeys("open");
    assertThat(next).isGreaterThan(incarnation);
    assertThat(apply(new Command.RenewOwner(id(1)))).isEqualTo(next);
  }

  @Test
  void entryOfVersion2DoesNotExpireItsSuccessor() throws IOException {
    context.version(2);
    apply(new Command.KeepEntry(new OwnedKey("map", "a", id(1)), new byte[1], true));
    apply(new Command.KeepEntry(new OwnedKey("map", "b", id(2)), new byte[1], true));
    restoreSnapshot();
    context.upgrade(machine);
    context.pass(replica, LEASE);

    putEphemeral(3, "a", "ann", true);
    context.pass(replica, LEASE);

    assertThat(entries()).isEqualTo(Map.of("a", "ann"));
  }

  private long putEphemeral(int owner, String key, String value, boolean replaces) {
    var entry = new EphemeralKey(id(owner), 1, "map", key);
    return apply(new Command.PutEphemeral(entry, value.getBytes(UTF_8), replaces));
  }

  private Map<String, String> entries() {
    Map<String, String> found = new TreeMap<>();
    LockChecker.read(machine, MAP)
        .forEach((key, value) -> found.put(key, new String(value.bytes(), UTF_8)));
    return found;
  }

  @Test
  void entryOfVersion2OutlivesAnOutageAndItsPredecessor() {
    context.version(2);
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
    var row = new Tables.Row(new Value(new byte[0], 1), Optional.of("timer"), null);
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

  @Test
  void largeMapIsStreamedToSnapshotsButNotReadAtOnce() throws IOException {
    byte[] value = new byte[1 << 20];
    for (int key = 0; key < 81; key++) {
      apply(new Command.Put(MAP, "key" + key, Optional.of(value), Optional.empty()));
      context.events().clear();
    }
    var writes = new IntSummaryStatistics();

    machine
        .capture()
        .writeTo(
            new ByteArrayOutputStream() {
              @Override
              public void write(byte[] bytes, int offset, int length) {
                writes.accept(length);
              }
            });

    assertThat(writes.getSum()).isGreaterThan(81L * value.length);
    assertThat(writes.getMax()).isLessThanOrEqualTo(value.length);
    assertThatThrownBy(this::entries)
        .isInstanceOf(CommandRejected.class)
        .hasMessageContaining("at most 80 MiB, but this map has 82 MiB");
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
    var entry = new EphemeralKey(id(claim % 5), 1, name, put.key());
    return switch (random.nextInt(12)) {
      case 0 ->
          new Command.Acquire(name, id(claim), "ann", Duration.ofSeconds(1), random.nextBoolean());
      case 1 -> new Command.Renew(name, id(claim));
      case 2 -> new Command.Release(name, id(claim));
      case 3 -> put;
      case 4 -> new Command.PutIf(values.get(), put);
      case 5 -> new Command.Add(name, 1, ttl);
      case 6 -> new Command.Park(name, id(claim));
      case 7 -> new Command.PutEphemeral(entry, new byte[1], random.nextBoolean());
      case 8 -> new Command.RemoveEphemeral(entry);
      case 9 -> new Command.RenewOwner(entry.owner());
      case 10 -> new Command.RemoveOwner(entry.owner());
      default -> new Command.SetCounter(name, Optional.of(random.nextLong(3)), 0);
    };
  }

  private int secondsUntilGranted(Runnable everySecond) {
    int seconds = 0;
    for (; acquire(999) == 0 && seconds < 1000; seconds++) {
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
