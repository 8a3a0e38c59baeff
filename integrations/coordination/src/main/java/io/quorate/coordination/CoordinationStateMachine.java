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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The state machine behind {@link Coordination}. Start each replica with a new instance, or with
 * {@code quorate serve --machine coordination}. The state is kept in memory.
 */
public final class CoordinationStateMachine implements StateMachine {
  static final Codec<Query> QUERIES = Codec.of(Query.class);
  static final Codec<Result> RESULTS = Codec.lenient(Result.class);
  private static final Codec<State> SNAPSHOTS = Codec.of(State.class);

  record State(SortedMap<Table, SortedMap<String, Tables.Row>> tables, LockQueues.State locks) {}

  private Tables tables = new Tables(new TreeMap<>());
  private LockQueues locks = new LockQueues(tables);

  /** Creates an empty state machine. */
  public CoordinationStateMachine() {}

  @Override
  public String name() {
    return "coordination";
  }

  @Override
  public int requiredVersion(byte[] command) {
    requireNonNull(Command.CODEC.decode(command));
    return 1;
  }

  @Override
  public boolean validatesConcurrently() {
    return true;
  }

  @Override
  public boolean frees(byte[] command) {
    try {
      return switch (Command.CODEC.decode(command)) {
        case Command.Release release -> true;
        case Command.Put put -> put.value().isEmpty();
        case Command.PutIf putIf -> putIf.put().value().isEmpty();
        default -> false;
      };
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    locks.advance(context);
    long result = 0;
    switch (Command.CODEC.decode(command)) {
      case Command.Acquire acquire -> result = locks.acquire(acquire, context);
      case Command.Renew(String lock, UUID claim) -> result = locks.renew(lock, claim, context);
      case Command.Release(String lock, UUID claim) -> locks.release(lock, claim, context);
      case Command.CheckClaim(String lock, UUID claim) -> locks.check(lock, claim, context);
      case Command.ResumeGrants() -> locks.resumeGrants(context);
      case Command.Put put -> result = tables.put(put, context) ? 1 : 0;
      case Command.PutIf putIf -> result = tables.putIf(putIf, context) ? 1 : 0;
      case Command.Add add -> result = tables.add(add, context);
      case Command.SetCounter set -> result = tables.setCounter(set, context) ? 1 : 0;
    }
    return RESULTS.encode(new Result(result, new TreeMap<>()));
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    Query read = QUERIES.decode(query);
    boolean stale =
        read.table().kind() == Table.Kind.LOCK && locks.hasStaleHolders(context.index());
    return RESULTS.encode(new Result(context.index(), stale ? new TreeMap<>() : tables.read(read)));
  }

  @Override
  public SnapshotSource capture() {
    State state = new State(tables.capture(), locks.capture());
    return out -> out.write(SNAPSHOTS.encode(state));
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    State state = SNAPSHOTS.decode(in.readAllBytes());
    tables = new Tables(state.tables());
    locks = new LockQueues(tables, state.locks());
  }
}
