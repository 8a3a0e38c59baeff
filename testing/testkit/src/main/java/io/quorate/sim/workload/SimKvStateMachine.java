// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.sim.workload.EffectChain.Request;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of numbered registers. It also records every applied operation, so duplicates are
 * detected across snapshots and restarts.
 *
 * <p>From version 2 on, each upgrade changes a salt value that is included in the results, the
 * digest and the snapshots. A migration that is missed, repeated or run at another index therefore
 * changes all three.
 */
public final class SimKvStateMachine implements StateMachine {

  private final NodeId node;

  /** The checks of every state change, or null in the second copy of a determinism audit. */
  private final @Nullable KvWorkload workload;

  private final int codeVersion;
  private int stateVersion = 1;
  private boolean reworded;
  private long salt;
  private TreeMap<Integer, Long> values = new TreeMap<>();
  private TreeSet<Long> applied = new TreeSet<>();
  private long lastIndex;
  private long digest;

  /** Creates an empty state machine that supports all versions up to {@code codeVersion}. */
  SimKvStateMachine(NodeId node, @Nullable KvWorkload workload, int codeVersion) {
    this.codeVersion = codeVersion;
    this.node = node;
    this.workload = workload;
  }

  /**
   * Creates an empty state machine that reports no events, for use as the second copy in a
   * determinism audit.
   */
  SimKvStateMachine newSilentInstance() {
    SimKvStateMachine instance = new SimKvStateMachine(node, null, codeVersion);
    instance.reworded = reworded;
    return instance;
  }

  /** Appends a byte that clients ignore to every result. */
  void rewordResults() {
    reworded = true;
  }

  @Override
  public String name() {
    return "sim-kv";
  }

  @Override
  public int version() {
    return codeVersion;
  }

  /** Returns what the default would, but without reflection, which the lab's runtime lacks. */
  @Override
  public boolean validatesConcurrently() {
    return true;
  }

  @Override
  public int snapshotVersion() {
    return stateVersion;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    if (workload != null) {
      workload.deployments().onUpgrade(node, context.index(), fromVersion, context.version());
    }
    salt = 31 * (31 * salt + context.index()) + fromVersion;
    stateVersion = context.version();
  }

  @Override
  public byte @Nullable [] digest() {
    return stateVersion == 1 ? null : append(new byte[0], digest ^ salt);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    if (workload != null) {
      workload
          .deployments()
          .onApply(node, context.index(), codeVersion, stateVersion, context.version());
    }
    KvCommand decoded = KvCommand.decode(command);
    boolean repeated = decoded.once() && !applied.add(decoded.id());
    lastIndex = context.index();
    long random = context.random().nextLong();
    mix(context.index());
    mix(decoded.id());
    mix(context.timeNanos());
    mix(context.epoch());
    mix(random);
    if (context.version() > 1) {
      mix(salt);
    }
    boolean ok = true;
    long before = values.getOrDefault(decoded.key(), 0L);
    long value = before;
    switch (decoded.op()) {
      case PUT -> values.put(decoded.key(), decoded.a());
      case GET, FAIL -> {}
      case CAS -> {
        ok = before == decoded.a();
        if (ok) {
          values.put(decoded.key(), decoded.b());
        }
      }
      case ADD -> {
        value = before + decoded.a();
        values.put(decoded.key(), value);
      }
    }
    mix(values.getOrDefault(decoded.key(), 0L));
    if (!decoded.chain().equals(EffectChain.NONE)) {
      applyEffectChain(decoded, context);
    }
    for (int ordinal = 0; ordinal < PublishedEventTracker.countOf(decoded); ordinal++) {
      context.publish(PublishedEventTracker.payloadOf(decoded, ordinal));
    }

    KvAnswer response = new KvAnswer(ok, value, lastIndex);
    if (workload != null) {
      workload.onApplied(node, context, decoded, response, digest, repeated);
    }
    if (decoded.op() == KvCommand.Op.FAIL) {
      throw new IllegalStateException("command " + decoded.id() + " fails on purpose");
    }
    byte[] result = context.version() == 1 ? response.encode() : append(response.encode(), salt);
    return reworded ? Arrays.copyOf(result, result.length + 1) : result;
  }

  private static byte[] append(byte[] bytes, long value) {
    return new ByteWriter().putRaw(bytes).putLong(value).toBytes();
  }

  private void applyEffectChain(KvCommand command, ApplyContext context) {
    boolean cancelled = false;
    for (Request request : EffectChain.requests(command, context.timeNanos())) {
      switch (request) {
        case Request.Schedule timer ->
            context.schedule(
                timer.name(), Instant.ofEpochSecond(0, timer.dueNanos()), timer.command().encode());
        case Request.Cancel timer -> cancelled = context.cancel(timer.name());
        case Request.Emit emitted -> context.emit(emitted.effect());
      }
    }
    mix(cancelled ? 1 : 0);
    TimerAndEffectChecker checker = workload == null ? null : workload.effectChecker();
    if (checker != null) {
      checker.onApplied(context.index(), context.timeNanos(), command, cancelled);
    }
  }

  @Override
  public byte[] query(byte[] query) {
    int key = Bytes.getInt(query, 0);
    return new KvAnswer(true, values.getOrDefault(key, 0L), lastIndex).encode();
  }

  @Override
  public @Nullable QueryView queryView(byte[] query) {
    return workload == null ? null : workload.profile().views().of(node, query(query));
  }

  /** Returns the query that reads a key. */
  public static byte[] queryOf(int key) {
    return new ByteWriter().putInt(key).toBytes();
  }

  /** Returns the index of the last command that changed the state. */
  long lastIndex() {
    return lastIndex;
  }

  /** Returns a hash of the history that produced the state. */
  long stateDigest() {
    return digest;
  }

  @Override
  public SnapshotSource capture() {
    byte[] state = stateVersion == 1 ? encode() : append(encode(), salt);
    return (OutputStream out) -> out.write(state);
  }

  private byte[] encode() {
    ByteWriter out = new ByteWriter().putLong(lastIndex).putLong(digest);
    out.putInt(values.size()).putInt(applied.size());
    values.forEach((key, value) -> out.putInt(key).putLong(value));
    applied.forEach(out::putLong);
    return out.toBytes();
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    var state =
        new ByteReader<>(in.readAllBytes(), ByteReader.Errors.of("the state", IOException::new));
    lastIndex = state.getLong();
    digest = state.getLong();
    int valueCount = state.getInt();
    int appliedCount = state.getInt();
    values = new TreeMap<>();
    applied = new TreeSet<>();
    for (int i = 0; i < valueCount; i++) {
      values.put(state.getInt(), state.getLong());
    }
    for (int i = 0; i < appliedCount; i++) {
      applied.add(state.getLong());
    }
    stateVersion = version;
    salt = version > 1 ? state.getLong() : 0;
    state.end();
    if (workload != null) {
      workload.ledger().onRestored(node, lastIndex, digest);
    }
  }

  private void mix(long value) {
    long x = (digest ^ value) * 0x9e3779b97f4a7c15L;
    digest = x ^ (x >>> 31);
  }
}
