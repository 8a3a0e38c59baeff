// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replays the start of the log with a different default time zone or locale, since these can vary
 * between servers.
 */
final class LocaleAndTimeZoneChecker {
  /**
   * The number of commands to replay. It is small because other threads see the changed locale
   * during the replay.
   */
  private static final int COMMANDS_MAX = 256;

  /** How many times a difference must recur to rule out randomness or a clock as its cause. */
  private static final int REPETITIONS = 16;

  /**
   * The time zones to try. The first two never have the same date, and the third has a
   * fractional-hour offset.
   */
  private static final List<String> ZONES =
      List.of("Pacific/Kiritimati", "Pacific/Pago_Pago", "Asia/Kathmandu");

  /** The Turkish locale, which uses a decimal comma and has special case rules for the letter i. */
  private static final Locale TURKISH = Locale.forLanguageTag("tr-TR");

  /**
   * Serializes replays so that concurrent checks do not observe or restore each other's changes to
   * the JVM defaults.
   */
  private static final Object LOCK = new Object();

  private final Supplier<? extends StateMachine> factory;
  private final ExecutionLog log;
  private final List<AppliedCommand> commands;

  private record ReplayResult(List<CommandOutcome> outcomes, byte[] state) {}

  private LocaleAndTimeZoneChecker(Supplier<? extends StateMachine> factory, ExecutionLog log) {
    this.factory = factory;
    this.log = log;
    this.commands = log.commands().stream().limit(COMMANDS_MAX).toList();
  }

  /** Returns a diagnosis if the state machine depends on the default time zone, otherwise null. */
  static @Nullable StateMachineDefect checkTimeZone(
      Supplier<? extends StateMachine> factory, ExecutionLog log) {
    LocaleAndTimeZoneChecker check = new LocaleAndTimeZoneChecker(factory, log);
    for (String zone : ZONES) {
      String difference = check.compareWith(() -> ThreadLocalTimeZone.call(zone, check::replay));
      if (difference != null) {
        return new StateMachineDefect(
            DivergenceCause.TIME_ZONE, "in the time zone " + zone + ", " + difference);
      }
    }
    return null;
  }

  /** Returns a diagnosis if the state machine depends on the default locale, otherwise null. */
  static @Nullable StateMachineDefect checkLocale(
      Supplier<? extends StateMachine> factory, ExecutionLog log) {
    LocaleAndTimeZoneChecker check = new LocaleAndTimeZoneChecker(factory, log);
    synchronized (LOCK) {
      Locale other = Locale.getDefault().getLanguage().equals("tr") ? Locale.US : TURKISH;
      String difference = check.compareWith(() -> check.replayIn(other));
      return difference == null
          ? null
          : new StateMachineDefect(
              DivergenceCause.LOCALE, "in the locale " + other + ", " + difference);
    }
  }

  private @Nullable String compareWith(Supplier<ReplayResult> changed) {
    synchronized (LOCK) {
      ReplayResult baseline =
          // Replay once with the real defaults, so that static initializers do not capture the
          // changed ones.
          replay();
      ReplayResult other = changed.get();
      String difference = findDifference(baseline, other);
      for (int i = 0; difference != null && i < REPETITIONS; i++) {
        if (findDifference(baseline, replay()) != null
            || findDifference(other, changed.get()) != null) {
          return null;
        }
      }
      return difference;
    }
  }

  private ReplayResult replayIn(Locale locale) {
    Locale general = Locale.getDefault();
    Locale display = Locale.getDefault(Locale.Category.DISPLAY);
    Locale format = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(locale);
    try {
      return replay();
    } finally {
      Locale.setDefault(general);
      Locale.setDefault(Locale.Category.DISPLAY, display);
      Locale.setDefault(Locale.Category.FORMAT, format);
    }
  }

  private ReplayResult replay() {
    StateMachine machine = factory.get();
    List<CommandOutcome> outcomes = new ArrayList<>();
    for (AppliedCommand applied : commands) {
      outcomes.add(applied.replayOn(machine).ignoringText());
    }
    return new ReplayResult(outcomes, StateSerializer.serialize(machine));
  }

  private @Nullable String findDifference(ReplayResult one, ReplayResult other) {
    for (int i = 0; i < commands.size(); i++) {
      String difference = one.outcomes().get(i).findDifference(other.outcomes().get(i));
      if (difference != null) {
        return "the " + difference + " differs for " + log.format(commands.get(i));
      }
    }
    return Arrays.equals(one.state(), other.state())
        ? null
        : "the state differs after " + commands.size() + " commands";
  }
}
