// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The state machine behind {@link Coordination}. Start each replica with a new instance, or with
 * {@code quorate serve --machine coordination}. The state is kept in memory.
 */
public final class CoordinationStateMachine implements StateMachine {
  static final String NAME = "coordination";
  static final Codec<Query> QUERIES = Codec.of(Query.class);
  static final Codec<Result> RESULTS = Codec.lenient(Result.class);
  private static final Codec<State> SNAPSHOTS = Codec.of(State.class);

  record State(
      SortedMap<Table, SortedMap<String, Tables.Row>> tables,
      LockQueues.State locks,
      SortedMap<UUID, EphemeralOwners.Owner> owners) {}

  private Tables tables;
  private LockQueues locks;
  private EphemeralOwners owners;
  private int activeVersion = 1;

  /** Creates an empty state machine. */
  public CoordinationStateMachine() {
    clear();
  }

  private void clear() {
    tables = new Tables(new TreeMap<>());
    locks = new LockQueues(tables);
    owners = new EphemeralOwners(tables, new TreeMap<>());
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int version() {
    return 3;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    activeVersion = context.version();
    locks.upgrade(context);
  }

  @Override
  public int snapshotVersion() {
    return activeVersion;
  }

  @Override
  public int requiredVersion(byte[] command) {
    return switch (requireNonNull(Command.CODEC.decode(command))) {
      case Command.SinceVersion3 _ -> 3;
      case Command.SinceVersion2 _ -> 2;
      default -> 1;
    };
  }

  @Override
  public boolean validatesConcurrently() {
    return true;
  }

  @Override
  public boolean frees(byte[] command) {
    try {
      return shrinksState(Command.CODEC.decode(command));
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  private static boolean shrinksState(Command command) {
    return switch (command) {
      case Command.Release _, Command.RemoveEphemeral _, Command.RemoveOwner _ -> true;
      case Command.Put put -> put.value().isEmpty();
      case Command.PutIf putIf -> shrinksState(putIf.put());
      case Command.Guarded guarded -> shrinksState(guarded.write());
      case null, default -> false;
    };
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    if (locks.clock().followsRecovery(context)) {
      owners.onRecovery();
    }
    locks.advance(context);
    long result = execute(Command.CODEC.decode(command), context);
    locks.continuePause(context);
    return RESULTS.encode(new Result(result, new TreeMap<>(), List.of(), null));
  }

  private long execute(Command command, ApplyContext context) {
    var owned = new OwnedEntries(tables, locks.clock(), context);
    long result = 0;
    switch (command) {
      case Command.Acquire acquire -> result = locks.acquire(acquire, context);
      case Command.Renew(String lock, UUID claim) -> result = locks.renew(lock, claim, context);
      case Command.Release(String lock, UUID claim) -> locks.release(lock, claim, context);
      case Command.CheckClaim(String lock, UUID claim) -> locks.check(lock, claim, context);
      case Command.ResumeGrants() -> locks.resumeGrants(context);
      case Command.ShortenPause(Duration lease) -> locks.shortenPause(lease, context);
      case Command.Put put -> result = tables.put(put, context) ? 1 : 0;
      case Command.PutIf putIf -> result = tables.putIf(putIf, context) ? 1 : 0;
      case Command.Add add -> result = tables.add(add, context);
      case Command.SetCounter set -> result = tables.setCounter(set, context) ? 1 : 0;
      case Command.Park(String lock, UUID claim) ->
          result = locks.park(lock, claim, context) ? 1 : 0;
      case Command.Revoke(String lock, long token) -> result = locks.revoke(lock, token) ? 1 : 0;
      case Command.PutEphemeral put -> result = owners.put(put, locks.clock(), context);
      case Command.RemoveEphemeral(EphemeralKey entry) -> owners.remove(entry, context);
      case Command.RenewOwner(UUID owner) -> result = owners.renew(owner, locks.clock(), context);
      case Command.RemoveOwner(UUID owner) -> owners.removeOwner(owner, context);
      case Command.CheckOwner check -> owners.check(check, locks.clock(), context);
      case Command.KeepEntry keep -> owned.keep(keep.entry(), keep.value(), keep.replaces());
      case Command.DropEntry drop -> owned.drop(drop.entry());
      case Command.CheckEntry check -> owned.check(check.entry(), check.deadlineNanos());
      case Command.Guarded guarded -> {
        locks.checkGuard(guarded);
        result = execute(guarded.write(), context);
      }
    }
    return result;
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    Query read = QUERIES.decode(query);
    boolean stale = locks.hasStaleHolders(context.index());
    var result =
        new Result(
            context.index(),
            read.table()
                .filter(table -> !stale || table.kind() != Table.Kind.LOCK)
                .map(table -> tables.read(table, read.key()))
                .orElseGet(TreeMap::new),
            read.table().isEmpty() && !stale ? locks.list() : List.of(),
            read.table().isEmpty() ? locks.remainingPause(context.index()) : null);
    return result.entries().size() > 1 ? LargeResult.encode(result) : RESULTS.encode(result);
  }

  @Override
  public SnapshotSource capture() {
    State state = new State(tables.capture(), locks.capture(), owners.capture());
    return out -> SNAPSHOTS.encodeTo(state, out);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    clear(); // The heap need not hold both states.
    State state = SNAPSHOTS.decodeFrom(in);
    tables = new Tables(state.tables());
    locks = new LockQueues(tables, state.locks());
    owners = new EphemeralOwners(tables, state.owners());
    activeVersion = version;
  }
}
