// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TestContextTest {

  /**
   * A state machine that handles the command "remind TEXT" by scheduling TEXT twice, one minute
   * apart. Any other command is recorded, emitted as an effect and published as an event. A command
   * that ends with "!" then changes two timers and throws.
   */
  private static final class ReminderMachine implements StateMachine {
    private final List<String> notes = new ArrayList<>();

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      String text = new String(command, UTF_8);
      if (text.startsWith("remind ")) {
        byte[] note = text.substring(7).getBytes(UTF_8);
        context.schedule("late", context.time().plus(Duration.ofMinutes(2)), note);
        context.schedule("soon", context.time().plus(Duration.ofMinutes(1)), note);
      } else {
        notes.add(text + " at " + context.time() + " as " + context.index());
        context.emit(Effect.of("mail", command));
        context.publish(command);
      }
      if (text.endsWith("!")) {
        context.cancel("late");
        context.schedule("next", context.time().plus(Duration.ofDays(1)), command);
        throw new IllegalStateException("on purpose");
      }
      return command;
    }

    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  private final TestContext context = new TestContext();
  private final ReminderMachine reminders = new ReminderMachine();

  @Test
  void timersFireInOrderAtTheirDueTime() {
    context.apply(reminders, "remind tea".getBytes(UTF_8));
    context.pass(reminders, Duration.ofSeconds(90));
    assertThat(reminders.notes).containsExactly("tea at 2026-01-01T00:01:00Z as 3");
    assertThat(context.timers()).containsOnlyKeys("late");
    context.pass(reminders, Duration.ofSeconds(30));
    assertThat(reminders.notes).last().isEqualTo("tea at 2026-01-01T00:02:00Z as 4");
    assertThat(context.timers()).isEmpty();
  }

  @Test
  void commandThatThrowsLeavesOnlyTheNewTimersOfATimer() {
    context.apply(reminders, "remind tea".getBytes(UTF_8));
    var before = Map.copyOf(context.timers());
    for (String command : List.of("remind coffee!", "coffee!")) {
      assertThatThrownBy(() -> context.apply(reminders, command.getBytes(UTF_8)))
          .hasMessage("on purpose");
    }
    assertThat(context.timers()).isEqualTo(before);

    context.schedule("soon", context.time(), "coffee!".getBytes(UTF_8));
    assertThatThrownBy(() -> context.pass(reminders, Duration.ZERO)).hasMessage("on purpose");
    assertThat(context.timers()).containsOnlyKeys("late", "next");
    assertThat(context.effects()).isEmpty();
    assertThat(context.events()).isEmpty();
  }

  @Test
  void exposesEffectsAndEvents() {
    context.apply(reminders, "tea".getBytes(UTF_8));
    assertThat(context.effects()).singleElement().extracting(Effect::type).isEqualTo("mail");
    assertThat(context.events()).containsExactly("tea".getBytes(UTF_8));
  }

  @Test
  void randomIsDeterministicPerCommand() {
    long first = context.next().random().nextLong();
    assertThat(new TestContext().next().random().nextLong()).isEqualTo(first);
    assertThat(context.next().random().nextLong()).isNotEqualTo(first);
  }
}
