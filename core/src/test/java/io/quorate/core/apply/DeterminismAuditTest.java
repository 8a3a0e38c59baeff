// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.log.Bytes;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Outbox;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks that the audit detects nondeterminism and accepts deterministic state machines. */
@Isolated // These tests set system properties.
final class DeterminismAuditTest {

  /** A base state machine whose snapshot holds one number. */
  private abstract static class Machine implements StateMachine {
    long value;

    @Override
    public String name() {
      return "machine";
    }

    @Override
    public byte[] query(byte[] query) {
      return bytes(value);
    }

    @Override
    public SnapshotSource capture() {
      byte[] state = bytes(value);
      return out -> out.write(state);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      value = Bytes.getLong(in.readAllBytes(), 0);
    }

    static byte[] bytes(long number) {
      byte[] bytes = new byte[8];
      Bytes.putLong(bytes, 0, number);
      return bytes;
    }
  }

  private enum Colour {
    RED,
    GREEN,
    BLUE,
    WHITE,
    BLACK,
    GREY
  }

  /** The audit reloads this class to change the order, so it needs a no-argument constructor. */
  private static final class EnumOrderMachine extends Machine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return bytes(hashOrder(List.of(Colour.values())));
    }
  }

  /** Computes its digest from a local call count instead of the replicated state. */
  private static final class LocalDigestMachine extends Machine {
    private long times;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      times++;
      return new byte[0];
    }

    @Override
    public byte[] digest() {
      return bytes(times);
    }
  }

  /** Uses only the deterministic inputs that the context provides. */
  private static final class DeterministicMachine extends Machine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      value += context.index() + context.timeNanos() + context.random().nextInt(1_000);
      if (command.length == 0) {
        throw new IllegalStateException("nothing to do at " + value);
      }
      command[0]++; // The state machine owns the array and may modify it.
      return bytes(value + context.random().nextLong());
    }
  }

  private interface Step {
    long apply(Scripted machine, ApplyContext context);
  }

  /** Returns the result of a step for each command. */
  private static final class Scripted extends Machine {
    private final Step step;
    long missingFromSnapshots;

    Scripted(Step step) {
      this.step = step;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return bytes(step.apply(this, context));
    }
  }

  private static Supplier<StateMachine> scripted(Step step) {
    return () -> new Scripted(step);
  }

  private static long storeTheTime(Scripted machine, ApplyContext context) {
    machine.value = System.nanoTime();
    return 0;
  }

  private static Step scheduling(String name, LongSupplier payload) {
    return (machine, context) -> {
      context.schedule(name, context.time(), Machine.bytes(payload.getAsLong()));
      return 1;
    };
  }

  /** Returns a number that depends on the order in which a hash set iterates over the keys. */
  private static long hashOrder(List<?> keys) {
    return new HashSet<>(keys).stream().map(keys::indexOf).toList().hashCode();
  }

  private static DefaultApplyContext context(long index) {
    return context(index, new Outbox(), new EventRingBuffer(EventRetentionConfig.DEFAULT));
  }

  private static DefaultApplyContext context(long index, Outbox outbox, EventRingBuffer events) {
    DefaultApplyContext context = new DefaultApplyContext(GroupId.of("g"), outbox, events);
    context.reset(index, 1, 1_000 + index, 1);
    return context;
  }

  private static void assertDetected(Supplier<StateMachine> factory, String expectedMessage) {
    StateMachine audit = DeterminismAudit.of(factory);
    assertThatThrownBy(
            () -> {
              audit.apply(new byte[1], context(1));
              audit.apply(new byte[1], context(2));
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("not deterministic: applying command")
        .hasMessageContaining(
            "of machine twice to the same state gave a different " + expectedMessage);
  }

  @Test
  void detectsEachKindOfDifference() {
    assertDetected(scripted(DeterminismAuditTest::storeTheTime), "state");
    assertDetected(scripted((_, _) -> new Random().nextLong()), "result");
    assertDetected(
        scripted((_, _) -> hashOrder(Stream.generate(Object::new).limit(20).toList())), "result");
    assertDetected(scripted((machine, _) -> ++machine.missingFromSnapshots), "result");
    assertDetected(scripted(scheduling("t", () -> new Object().hashCode())), "request");
    assertDetected(LocalDigestMachine::new, "digest");
  }

  @Test
  void forwardsContextCallsOnlyOnce() {
    Outbox outbox = new Outbox();
    EventRingBuffer events = new EventRingBuffer(EventRetentionConfig.DEFAULT);
    StateMachine audit =
        DeterminismAudit.of(
            scripted((machine, context) -> {
              boolean there = context.cancel("t");
              context.schedule("t", context.time(), new byte[1]);
              context.emit(Effect.of("mail", new byte[1]));
              context.publish(new byte[1]);
              return there ? 1 : 0;
            }));
    for (int i = 0; i < 2; i++) {
      DefaultApplyContext context = context(i + 1, outbox, events);
      assertThat(audit.apply(new byte[1], context)).isEqualTo(Machine.bytes(i));
      context.commit();
    }
    assertThat(outbox.effects().waiting()).isEqualTo(2);
    assertThat(events.readFrom(new Origin(1, 0))).hasSize(2);
  }

  @Test
  void rejectedContextCallFailsInEveryRun() {
    StateMachine audit = DeterminismAudit.of(scripted(scheduling("n".repeat(257), () -> 0)));
    assertThatThrownBy(() -> audit.apply(new byte[1], context(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 256 characters, not 257");
  }

  @Test
  void toleratesMissingExceptionMessage() {
    StateMachine audit =
        DeterminismAudit.inPlace(
            new Scripted((machine, context) -> {
              throw new ArithmeticException(
                  machine.missingFromSnapshots++ == 0 ? "/ by zero" : null);
            }));

    assertThatThrownBy(() -> audit.apply(new byte[1], context(1)))
        .isInstanceOf(ArithmeticException.class);
  }

  /** The order of enum keys differs between JVMs. */
  @Test
  void detectsEnumHashOrder() {
    StateMachine audit = DeterminismAudit.of(EnumOrderMachine::new);
    assertThatThrownBy(
            () -> {
              for (int index = 1; index <= 64; index++) {
                audit.apply(new byte[1], context(index));
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("a different result");
  }

  @Test // The audit must forward digest(), or audited replicas would stop comparing their states.
  void delegatesDigest() {
    LocalDigestMachine machine = new LocalDigestMachine();
    machine.times = 7;
    assertThat(DeterminismAudit.inPlace(machine).digest()).isEqualTo(Machine.bytes(7));
    assertThat(DeterminismAudit.inPlace(new DeterministicMachine()).digest()).isNull();
  }

  @Test
  void forwardsEveryStateMachineMethod() {
    assertThat(StateMachine.class.getMethods())
        .allSatisfy(method ->
            assertThat(
                    DeterminismAudit.class
                        .getMethod(method.getName(), method.getParameterTypes())
                        .getDeclaringClass())
                .as("%s", method)
                .isNotEqualTo(StateMachine.class));
  }

  @Test
  void inPlaceAuditDetectsClockUse() {
    StateMachine audit = DeterminismAudit.inPlace(new Scripted(DeterminismAuditTest::storeTheTime));
    assertThatThrownBy(() -> audit.apply(new byte[1], context(1)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("a different state");
  }

  @Test
  void auditDoesNotChangeResults() {
    for (StateMachine audit :
        new StateMachine[] {
          DeterminismAudit.of(DeterministicMachine::new),
          DeterminismAudit.inPlace(new DeterministicMachine())
        }) {
      DeterministicMachine alone = new DeterministicMachine();
      for (int index = 1; index <= 20; index++) {
        byte[] command = new byte[1];
        assertThat(audit.apply(command, context(index)))
            .isEqualTo(alone.apply(new byte[1], context(index)));
        assertThat(command[0]).isZero();
      }
      assertThat(audit.query(new byte[0])).isEqualTo(alone.query(new byte[0]));
    }
  }

  @Test
  void propagatesDeterministicException() {
    StateMachine audit = DeterminismAudit.of(DeterministicMachine::new);
    DeterministicMachine alone = new DeterministicMachine();
    assertThatThrownBy(() -> alone.apply(new byte[0], context(3)))
        .isInstanceOf(IllegalStateException.class)
        .satisfies(thrown ->
            assertThatThrownBy(() -> audit.apply(new byte[0], context(3)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(thrown.getMessage()));
  }

  @Test
  void replaysCustomContext() {
    ApplyContext own =
        new ApplyContext() {
          private final RandomGenerator random = new Random(4);

          @Override
          public long index() {
            return 1;
          }

          @Override
          public long epoch() {
            return 1;
          }

          @Override
          public long timeNanos() {
            return 1;
          }

          @Override
          public RandomGenerator random() {
            return random;
          }
        };
    assertThat(DeterminismAudit.of(DeterministicMachine::new).apply(new byte[1], own)).hasSize(8);
  }

  @Test
  void systemPropertyEnablesAudit() {
    DeterministicMachine machine = new DeterministicMachine();
    assertThat(DeterminismAudit.ifAskedFor(machine)).isSameAs(machine);
    System.setProperty(DeterminismAudit.PROPERTY, "true");
    try {
      assertThat(DeterminismAudit.ifAskedFor(machine)).isInstanceOf(DeterminismAudit.class);
    } finally {
      System.clearProperty(DeterminismAudit.PROPERTY);
    }
  }
}
