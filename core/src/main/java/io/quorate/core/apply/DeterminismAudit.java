// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.effect.Effect;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a state machine is deterministic. It applies every command both to the state and to a
 * copy restored from a snapshot, and throws an {@link AssertionError} if the results or states
 * differ. That fails a test, or halts a replica before it returns the result.
 *
 * <p>The audit detects dependence on the clock, randomness, object identity or hash table order,
 * and state that is missing from snapshots. Enum constants and classes keep their identity within a
 * JVM. To detect dependence on the order of a {@code HashMap} with enum keys, {@link #of} therefore
 * applies some commands a third time with {@linkplain ReloadingClassLoader reloaded classes}. This
 * requires a no-argument constructor, and enums from the same jar or directory as the state
 * machine.
 *
 * <p>The audit does not detect values that are constant within a JVM but differ between machines:
 * the environment, locale, time zone, the order of {@code Set.of}, and the order of a {@code
 * HashMap} whose keys are enums from the JDK or another library.
 *
 * <p>Each command costs three captures and a restore, so use it only for tests and small states.
 * Like the wrapped state machine, it is used by one thread at a time. Snapshots and digests are
 * those of the wrapped state machine.
 */
public final class DeterminismAudit implements StateMachineWrapper {
  /** The system property that enables the audit in a node. */
  public static final String PROPERTY = "determinism.audit";

  private final StateMachine audited;
  private final Supplier<? extends StateMachine> factory;
  private final boolean reloadClasses;
  private long applied;

  /**
   * Creates an audit that uses a new copy for each command, which also detects state missing from
   * snapshots.
   *
   * @param audited the state machine whose results and state are used
   * @param factory creates empty state machines of the same type
   */
  public DeterminismAudit(StateMachine audited, Supplier<? extends StateMachine> factory) {
    this(audited, factory, false);
  }

  private DeterminismAudit(
      StateMachine audited, Supplier<? extends StateMachine> factory, boolean reloadClasses) {
    this.audited = audited;
    this.factory = factory;
    this.reloadClasses = reloadClasses;
  }

  /** Returns an audit of a state machine created by the supplier. */
  public static DeterminismAudit of(Supplier<? extends StateMachine> factory) {
    return new DeterminismAudit(factory.get(), factory, true);
  }

  /**
   * Returns an audit that needs only one instance. It restores the previous state, applies the
   * command again, and continues from the second run's state. This is weaker than {@link #of},
   * because it can miss fields that {@link StateMachine#restore} does not replace.
   */
  public static DeterminismAudit inPlace(StateMachine machine) {
    return new DeterminismAudit(machine, () -> machine);
  }

  /** Returns the state machine, wrapped in an in-place audit if {@link #PROPERTY} is true. */
  public static StateMachine ifAskedFor(StateMachine machine) {
    return Boolean.getBoolean(PROPERTY) ? inPlace(machine) : machine;
  }

  /** Returns the wrapped state machine. */
  public StateMachine audited() {
    return audited;
  }

  @Override
  public StateMachine wrapped() {
    return audited;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    var _ =
        audit(
            (machine, replayed) -> {
              machine.upgrade(fromVersion, replayed);
              return new byte[0];
            },
            context);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    return audit((machine, replayed) -> machine.apply(command.clone(), replayed), context);
  }

  @Override
  public @Nullable QueryView queryView(byte[] query) {
    return audited.queryView(query);
  }

  /** A call that changes the state. */
  private interface StateChange {
    byte[] run(StateMachine machine, ApplyContext context);
  }

  /** A snapshot and the version of its format. */
  private record SavedState(byte[] state, int version) {}

  private byte[] audit(StateChange command, ApplyContext context) {
    ReplayableContext replayed = new ReplayableContext(context);
    SavedState before = new SavedState(stateOf(audited), audited.snapshotVersion());
    Outcome first = execute(audited, command, replayed);
    byte[] after = stateOf(audited);
    byte[] digest = digestOf(audited);
    replayAndCompare(factory.get(), before, command, replayed, first, after, digest);
    applied++;
    if (reloadClasses && Long.bitCount(applied) == 1) {
      // Repeat the command with reloaded classes to detect a dependence on hash order. Small maps
      // may have the same order by chance, so the check must recur as the state grows. Reloading is
      // slow, so it runs only when the command count is a power of two.
      StateMachine other = ReloadingClassLoader.newInstanceOf(audited);
      if (other != null) {
        replayAndCompare(other, before, command, replayed, first, after, digest);
      }
    }
    if (first.thrown != null) {
      throw first.thrown;
    }
    return first.result;
  }

  private void replayAndCompare(
      StateMachine copy,
      SavedState before,
      StateChange command,
      ReplayableContext context,
      Outcome first,
      byte[] after,
      byte[] digest) {
    restore(copy, before);
    context.rewind();
    Outcome second = execute(copy, command, context);
    compare("request", context.firstRequests(), context.requests(), context);
    compare("result", first.comparableTo(second), second.comparableTo(first), context);
    compare("state", after, stateOf(copy), context);
    compare("digest", digest, digestOf(copy), context);
  }

  /** Returns a copy of the digest, or an empty array if the state machine has none. */
  private static byte[] digestOf(StateMachine machine) {
    byte[] digest = RocksDigestSelector.comparedDigest(machine);
    return digest == null ? new byte[0] : digest.clone();
  }

  /** The result of a command, or the exception that it threw. */
  private record Outcome(byte[] result, @Nullable RuntimeException thrown) {
    byte[] comparableTo(Outcome other) {
      if (thrown == null) {
        return result;
      }
      if (thrown instanceof CommandRejected rejected) {
        return ("! " + rejected.reason()).getBytes(StandardCharsets.UTF_8);
      }
      // Compare only the class names if the other exception has no message. The JIT compiler omits
      // the message of frequently thrown exceptions such as NullPointerException.
      boolean dropped = other.thrown != null && other.thrown.getMessage() == null;
      String text = dropped ? thrown.getClass().getName() : thrown.toString();
      return ("! " + text).getBytes(StandardCharsets.UTF_8);
    }
  }

  private static Outcome execute(StateMachine machine, StateChange command, ApplyContext context) {
    try {
      return new Outcome(command.run(machine, context), null);
    } catch (RuntimeException e) {
      return new Outcome(new byte[0], e);
    }
  }

  private static byte[] stateOf(StateMachine machine) {
    try {
      return InMemorySnapshots.write(new SnapshotCalls(machine).capture());
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("failed to capture a snapshot of " + machine.name(), e);
    }
  }

  private static void restore(StateMachine machine, SavedState saved) {
    try {
      InMemorySnapshots.restore(machine, saved.state(), 0, saved.version());
    } catch (IOException | RuntimeException e) {
      throw new AssertionError(
          "failed to restore a snapshot of " + machine.name() + ": " + e.getMessage(), e);
    }
  }

  private void compare(String label, byte[] first, byte[] second, ApplyContext context) {
    int at = Arrays.mismatch(first, second);
    if (at >= 0) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "not deterministic: applying command %d of %s twice to the same state gave "
                  + "a different %s (%d and %d bytes, first difference at byte %d: %s and %s)",
              context.index(),
              audited.name(),
              label,
              first.length,
              second.length,
              at,
              excerpt(first, at),
              excerpt(second, at)));
    }
  }

  private static String excerpt(byte[] bytes, int from) {
    int to = Math.min(bytes.length, from + 16);
    return from >= to ? "nothing" : HexFormat.of().formatHex(bytes, from, to);
  }

  /** A context that behaves the same in every run of a command, including its random numbers. */
  private static final class ReplayableContext implements ApplyContext {
    private final ApplyContext context;
    private @Nullable SeededRandom seeded;
    private @Nullable RecordingRandom recording;
    private @Nullable RandomGenerator current;

    /** The timer, side effect and event requests of the current run. */
    private List<String> requests = new ArrayList<>();

    private @Nullable List<String> first;
    private final List<Boolean> cancelled = new ArrayList<>();

    /**
     * The exception thrown by each rejected request, keyed by the request's position within the
     * command.
     */
    private final Map<Integer, RuntimeException> rejections = new TreeMap<>();

    ReplayableContext(ApplyContext context) {
      this.context = context;
    }

    void rewind() {
      current = null;
      if (first == null) {
        first = requests;
      }
      requests = new ArrayList<>();
    }

    byte[] requests() {
      return String.join("\n", requests).getBytes(StandardCharsets.UTF_8);
    }

    byte[] firstRequests() {
      return String.join("\n", Objects.requireNonNull(first)).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Records a timer, side effect or event request. The first run of a command forwards the
     * request to the real context, and later runs replay the same outcome.
     */
    private void recordRequest(String request, Runnable forward) {
      int ordinal = requests.size();
      requests.add(request);
      if (first == null) {
        try {
          forward.run();
        } catch (RuntimeException e) {
          rejections.put(ordinal, e);
        }
      }
      RuntimeException refusal = rejections.get(ordinal);
      if (refusal != null) {
        throw refusal;
      }
    }

    @Override
    public void schedule(String name, Instant due, byte[] command) {
      recordRequest(
          "schedule " + name + " " + due + " " + HexFormat.of().formatHex(command),
          () -> context.schedule(name, due, command));
    }

    @Override
    public boolean cancel(String name) {
      int ordinal = (int) requests.stream().filter(each -> each.startsWith("cancel ")).count();
      recordRequest("cancel " + name, () -> cancelled.add(context.cancel(name)));
      return ordinal < cancelled.size() && cancelled.get(ordinal);
    }

    @Override
    public void publish(byte[] event) {
      recordRequest("publish " + HexFormat.of().formatHex(event), () -> context.publish(event));
    }

    @Override
    public void emit(Effect effect) {
      String payload = HexFormat.of().formatHex(effect.payload());
      recordRequest(
          "emit " + effect.type() + " " + effect.key() + " " + payload, () -> context.emit(effect));
    }

    @Override
    public long index() {
      return context.index();
    }

    @Override
    public long epoch() {
      return context.epoch();
    }

    @Override
    public int version() {
      return context.version();
    }

    @Override
    public long timeNanos() {
      return context.timeNanos();
    }

    @Override
    public RandomGenerator random() {
      RandomGenerator generator = current;
      if (generator == null) {
        generator = begin();
        current = generator;
      }
      return generator;
    }

    /**
     * Copies the random number generator so that auditing does not change the sequence that the
     * state machine sees.
     */
    private RandomGenerator begin() {
      if (seeded == null && recording == null) {
        if (context.random() instanceof SeededRandom original) {
          seeded = original;
        } else {
          recording = new RecordingRandom(context.random());
        }
      }
      return seeded != null ? seeded.copy() : Objects.requireNonNull(recording).replay();
    }
  }

  /**
   * Records and replays the output of a random number generator that cannot be copied, such as one
   * supplied by a test.
   */
  private static final class RecordingRandom {
    private final RandomGenerator source;
    private final List<Long> values = new ArrayList<>();

    RecordingRandom(RandomGenerator source) {
      this.source = source;
    }

    RandomGenerator replay() {
      int[] next = new int[1];
      return () -> {
        if (next[0] == values.size()) {
          values.add(source.nextLong());
        }
        return values.get(next[0]++);
      };
    }
  }
}
