// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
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
 * A state machine that applies every command twice, on the state and on a copy of it that was made
 * through a snapshot, and throws an {@link AssertionError} if results or states differ: in a test
 * the test fails, in a node the replica halts before anybody is told a result.
 *
 * <p>Finds what depends on the clock, on chance, on identity or on the order of a hash table, and
 * state that a snapshot does not hold. The identity of an enum constant or a class is the same
 * twice in one JVM; so that the order of a {@code HashMap} with enum keys is found nevertheless,
 * {@link #of} applies some commands a third time, with the state machine's classes {@linkplain
 * FreshClasses loaded anew}. That takes a constructor without parameters, and enums that come from
 * the same jar or folder as the state machine.
 *
 * <p>Does not find what is the same in all of one JVM and differs between machines: the
 * environment, locale and time zone, the order of {@code Set.of}, and that of a {@code HashMap}
 * whose keys are enums of the JDK or of another library.
 *
 * <p>Costs three captures and a restore a command, so it is for tests and for small states. Used
 * like the state machine that it stands for, by one thread at a time; what it hands out and reads
 * are the snapshots and digests of that one.
 */
public final class DeterminismAudit implements StateMachine {
  /** System property that switches the audit on in a node. */
  public static final String PROPERTY = "determinism.audit";

  private final StateMachine audited;
  private final Supplier<? extends StateMachine> copies;
  private final boolean anew;
  private long applied;

  /**
   * Audits a state machine with copies made anew for each command, so that state outside of
   * snapshots is found, too.
   *
   * @param audited whose results and state count
   * @param copies makes empty state machines of the same kind
   */
  public DeterminismAudit(StateMachine audited, Supplier<? extends StateMachine> copies) {
    this(audited, copies, false);
  }

  private DeterminismAudit(
      StateMachine audited, Supplier<? extends StateMachine> copies, boolean anew) {
    this.audited = audited;
    this.copies = copies;
    this.anew = anew;
  }

  /** Audits state machines that this makes. */
  public static DeterminismAudit of(Supplier<? extends StateMachine> kind) {
    return new DeterminismAudit(kind.get(), kind, true);
  }

  /**
   * Audits a state machine of which there is only one: it is put back before it applies the command
   * again, and goes on with the second outcome. Weaker than {@link #of}, as fields that {@link
   * StateMachine#restore} forgets to replace are not noticed.
   */
  public static DeterminismAudit inPlace(StateMachine only) {
    return new DeterminismAudit(only, () -> only);
  }

  /** The state machine itself, audited in place if {@link #PROPERTY} says so. */
  public static StateMachine ifAskedFor(StateMachine machine) {
    return Boolean.getBoolean(PROPERTY) ? inPlace(machine) : machine;
  }

  /** The state machine whose results and state count. */
  public StateMachine audited() {
    return audited;
  }

  @Override
  public String name() {
    return audited.name();
  }

  @Override
  public int version() {
    return audited.version();
  }

  @Override
  public int snapshotVersion() {
    return audited.snapshotVersion();
  }

  @Override
  public boolean validatesConcurrently() {
    return audited.validatesConcurrently();
  }

  @Override
  public int requiredVersion(byte[] command) {
    return audited.requiredVersion(command);
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    byte[] unused =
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

  /** A call that changes the state. */
  private interface Step {
    byte[] run(StateMachine machine, ApplyContext context);
  }

  /** A snapshot and the version of its format. */
  private record Saved(byte[] state, int version) {}

  private byte[] audit(Step command, ApplyContext context) {
    Replayed replayed = new Replayed(context);
    Saved before = new Saved(stateOf(audited), audited.snapshotVersion());
    Outcome first = outcome(audited, command, replayed);
    byte[] after = stateOf(audited);
    byte[] digest = digestOf(audited);
    repeat(copies.get(), before, command, replayed, first, after, digest);
    applied++;
    if (anew && Long.bitCount(applied) == 1) {
      // Two orders of few keys may agree by chance, so one time is not enough; each takes a while.
      StateMachine other = FreshClasses.another(audited);
      if (other != null) {
        repeat(other, before, command, replayed, first, after, digest);
      }
    }
    if (first.thrown != null) {
      throw first.thrown;
    }
    return first.result;
  }

  private void repeat(
      StateMachine copy,
      Saved before,
      Step command,
      Replayed context,
      Outcome first,
      byte[] after,
      byte[] digest) {
    restore(copy, before);
    context.rewind();
    Outcome second = outcome(copy, command, context);
    compare("request", context.firstRequests(), context.requests(), context);
    compare("result", first.comparableTo(second), second.comparableTo(first), context);
    compare("state", after, stateOf(copy), context);
    compare("digest", digest, digestOf(copy), context);
  }

  /** As replicas compare them: nothing if none is offered. */
  private static byte[] digestOf(StateMachine machine) {
    byte[] digest = machine.digest();
    return digest == null ? new byte[0] : digest.clone();
  }

  @Override
  public byte @Nullable [] digest() {
    return audited.digest();
  }

  @Override
  public boolean frees(byte[] command) {
    return audited.frees(command);
  }

  @Override
  public byte[] query(byte[] query) {
    return audited.query(query);
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    return audited.query(query, context);
  }

  @Override
  public SnapshotSource capture() {
    return audited.capture();
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    audited.restore(in, version);
  }

  /** What applying came to: a result, or an exception, which is a result too. */
  private record Outcome(byte[] result, @Nullable RuntimeException thrown) {
    byte[] comparableTo(Outcome other) {
      if (thrown == null) {
        return result;
      }
      // The JIT compiler drops the message of an implicit exception that is thrown often.
      boolean dropped = other.thrown != null && other.thrown.getMessage() == null;
      String text = dropped ? thrown.getClass().getName() : thrown.toString();
      return ("! " + text).getBytes(StandardCharsets.UTF_8);
    }
  }

  private static Outcome outcome(StateMachine machine, Step command, ApplyContext context) {
    try {
      return new Outcome(command.run(machine, context), null);
    } catch (RuntimeException e) {
      return new Outcome(new byte[0], e);
    }
  }

  private static byte[] stateOf(StateMachine machine) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (SnapshotSource source = machine.capture()) {
      source.writeTo(out);
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("the state of " + machine.name() + " cannot be captured", e);
    }
    return out.toByteArray();
  }

  private static void restore(StateMachine machine, Saved saved) {
    try {
      machine.restore(new ByteArrayInputStream(saved.state()), saved.version());
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("the state of " + machine.name() + " cannot be restored", e);
    }
  }

  private void compare(String what, byte[] first, byte[] second, ApplyContext context) {
    int at = Arrays.mismatch(first, second);
    if (at >= 0) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "not deterministic: applying command %d of %s twice to the same state gave another %s"
                  + " (%d and %d bytes, from byte %d on: %s and %s)",
              context.index(),
              audited.name(),
              what,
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

  /** The same context for both times: the second one draws the same numbers again. */
  private static final class Replayed implements ApplyContext {
    private final ApplyContext context;
    private @Nullable SeededRandom seeded;
    private @Nullable Recording recording;
    private @Nullable RandomGenerator current;

    /** Timers, effects and events asked for, and the answers; by this run, and by the first. */
    private List<String> requests = new ArrayList<>();

    private @Nullable List<String> first;
    private final List<Boolean> cancelled = new ArrayList<>();

    /** Requests that were refused, by their ordinals. */
    private final Map<Integer, RuntimeException> refused = new TreeMap<>();

    Replayed(ApplyContext context) {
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

    /** Notes a request, and passes it on if this is the first run; later ones end alike. */
    private void ask(String request, Runnable passOn) {
      int ordinal = requests.size();
      requests.add(request);
      if (first == null) {
        try {
          passOn.run();
        } catch (RuntimeException e) {
          refused.put(ordinal, e);
        }
      }
      RuntimeException refusal = refused.get(ordinal);
      if (refusal != null) {
        throw refusal;
      }
    }

    @Override
    public void schedule(String name, Instant due, byte[] command) {
      ask(
          "schedule " + name + " " + due + " " + HexFormat.of().formatHex(command),
          () -> context.schedule(name, due, command));
    }

    @Override
    public boolean cancel(String name) {
      int ordinal = (int) requests.stream().filter(each -> each.startsWith("cancel ")).count();
      ask("cancel " + name, () -> cancelled.add(context.cancel(name)));
      return ordinal < cancelled.size() && cancelled.get(ordinal);
    }

    @Override
    public void publish(byte[] event) {
      ask("publish " + HexFormat.of().formatHex(event), () -> context.publish(event));
    }

    @Override
    public void emit(Effect effect) {
      String payload = HexFormat.of().formatHex(effect.payload());
      ask("emit " + effect.type() + " " + effect.key() + " " + payload, () -> context.emit(effect));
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
      RandomGenerator drawing = current;
      if (drawing == null) {
        drawing = begin();
        current = drawing;
      }
      return drawing;
    }

    /** A replica's generator is copied: an audited replica must draw what the others draw. */
    private RandomGenerator begin() {
      if (seeded == null && recording == null) {
        if (context.random() instanceof SeededRandom original) {
          seeded = original;
        } else {
          recording = new Recording(context.random());
        }
      }
      return seeded != null ? seeded.copy() : Objects.requireNonNull(recording).fromTheStart();
    }
  }

  /** Numbers of a generator that cannot be copied, as given to a test's own context. */
  private static final class Recording {
    private final RandomGenerator source;
    private final List<Long> drawn = new ArrayList<>();

    Recording(RandomGenerator source) {
      this.source = source;
    }

    RandomGenerator fromTheStart() {
      int[] next = new int[1];
      return () -> {
        if (next[0] == drawn.size()) {
          drawn.add(source.nextLong());
        }
        return drawn.get(next[0]++);
      };
    }
  }
}
