// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.cluster.SimPlugin;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One fault in a schedule, generated or written before the run starts. Its string form is a script
 * line, so schedules can be printed, minimised and replayed.
 *
 * @param atNanos the start time
 * @param place the target: a replica ({@code n2}, {@code leader}, {@code follower}), several
 *     replicas joined by {@code +}, a client ({@code c1}), a message name, or "-" for none
 * @param other the second target, or "-" for none
 * @param amount a parameter defined by the {@link FaultKind}, or 0 for none
 * @param forNanos the duration, or 0 to last until healed
 * @param when the condition to wait for after {@code atNanos}, or null for none
 * @param protocol the only protocol that the fault applies to, or empty for all
 */
public record Fault(
    FaultKind kind,
    long atNanos,
    String place,
    String other,
    long amount,
    long forNanos,
    @Nullable Trigger when,
    String protocol) {
  /** The built-in backends. A script may name them even if they are not on the class path. */
  private static final Set<String> BUILT_IN_BACKENDS = Set.of("raft", "vsr", "paxos", "s3");

  private static final long DRIFT_PPM_MAX = 250_000;

  /** Creates a fault that has no trigger and applies to all protocols. */
  public Fault(
      FaultKind kind, long atNanos, String place, String other, long amount, long forNanos) {
    this(kind, atNanos, place, other, amount, forNanos, null, "");
  }

  /** Returns true if the fault applies to the given backend. */
  public boolean isFor(String backend) {
    return protocol.isEmpty() || protocol.equals(backend);
  }

  /** Returns the start time plus the duration, in nanoseconds of simulated time. */
  public long endNanos() {
    return atNanos + forNanos;
  }

  @Override
  public String toString() {
    StringBuilder line = new StringBuilder();
    String only = protocol.isEmpty() ? "" : " " + protocol;
    if (when == null) {
      line.append("at ").append(ScriptDurations.format(atNanos)).append(only);
    } else {
      line.append("when").append(only).append(' ').append(when);
      if (atNanos > 0) {
        line.append(" after ").append(ScriptDurations.format(atNanos));
      }
    }
    line.append(' ').append(kind.word());
    if (!place.equals("-")) {
      line.append(' ').append(place);
    }
    if (!other.equals("-")) {
      line.append(' ').append(other);
    }
    if (kind.takesTime()) {
      line.append(" by ").append(ScriptDurations.format(amount));
    } else if (kind.accepts("by") && (amount != 0 || !kind.family().equals("message"))) {
      line.append(" by ").append(amount);
    }
    if (forNanos > 0) {
      line.append(" for ").append(ScriptDurations.format(forNanos));
    }
    return line.toString();
  }

  /**
   * Parses a script line, such as one from {@link #toString}.
   *
   * @throws IllegalArgumentException if the line is invalid
   */
  public static Fault parse(String line) {
    String[] words =
        ScriptDurations.removeSpaceBeforeUnits(line.trim())
            .replaceAll(",\\s+(?!(?:for|by)\\s)", ",")
            .split("\\s+");
    if (words[0].equalsIgnoreCase("when")) {
      return parseTriggered(words, line);
    }
    if (words.length < 3 || !words[0].equalsIgnoreCase("at")) {
      throw syntaxError(line, "at TIME");
    }
    String protocol = words.length > 3 ? protocol(words[2]) : "";
    int verb = protocol.isEmpty() ? 2 : 3;
    FaultKind kind = parseKind(words[verb], line);
    return parse(kind, words, verb + 1, line, ScriptDurations.parseNanos(words[1]), null)
        .restrictTo(protocol);
  }

  private static Fault parseTriggered(String[] words, String line) {
    String protocol = words.length > 1 ? protocol(words[1]) : "";
    Trigger.ParseResult read = Trigger.parse(words, protocol.isEmpty() ? 1 : 2, line);
    int next = read.next();
    long atNanos = 0;
    if (next + 1 < words.length && words[next].equalsIgnoreCase("after")) {
      atNanos = ScriptDurations.parseNanos(words[next + 1]);
      next += 2;
    }
    if (next >= words.length) {
      throw syntaxError(line, "when " + read.trigger() + " [after TIME]");
    }
    FaultKind kind = parseKind(words[next], line);
    return parse(kind, words, next + 1, line, atNanos, read.trigger()).restrictTo(protocol);
  }

  private static String protocol(String token) {
    String lower = token.toLowerCase(Locale.ROOT);
    return BUILT_IN_BACKENDS.contains(lower) || isInstalled(lower) ? lower : "";
  }

  private static boolean isInstalled(String backend) {
    for (SimPlugin plugin : ServiceLoader.load(SimPlugin.class, Fault.class.getClassLoader())) {
      if (plugin.backend().name().equals(backend)) {
        return true;
      }
    }
    return false;
  }

  private Fault restrictTo(String backend) {
    return new Fault(kind, atNanos, place, other, amount, forNanos, when, backend);
  }

  private static IllegalArgumentException syntaxError(String line, String begin) {
    return new IllegalArgumentException(
        "\""
            + line
            + "\" is malformed; expected: "
            + begin
            + " FAULT [TARGET [TARGET]] [by AMOUNT] [for TIME]");
  }

  private static Fault parse(
      FaultKind kind,
      String[] words,
      int first,
      String line,
      long atNanos,
      @Nullable Trigger when) {
    String place = "-";
    String other = "-";
    long amount = 0;
    long duration = 0;
    for (int i = first; i < words.length; i++) {
      if (words[i].equalsIgnoreCase("for") && i + 1 < words.length) {
        requireUnset(duration, "for", line);
        duration = ScriptDurations.parseNanos(words[++i]);
      } else if (words[i].equalsIgnoreCase("by") && i + 1 < words.length) {
        requireUnset(amount, "by", line);
        i++;
        amount =
            kind.takesTime() ? ScriptDurations.parseNanos(words[i]) : parseNumber(words[i], line);
      } else if (place.equals("-")) {
        place = place(kind, words[i]);
      } else if (other.equals("-")) {
        other = place(kind, words[i]);
      } else {
        throw new IllegalArgumentException(
            "\"" + words[i] + "\" is an unexpected argument in: " + line);
      }
    }
    if (kind == FaultKind.WRITE && !place.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException(
          "\"" + line + "\" requires a value from 1 to 999999999, for example: at 2s write 7");
    }
    if (kind == FaultKind.WRITE_TO && (amount < 1 || amount > 999_999_999)) {
      throw new IllegalArgumentException(
          "\""
              + line
              + "\" requires a value from 1 to 999999999, for example: at 2s write-to n1 by 7");
    }
    if (kind == FaultKind.DRIFT && (amount < -DRIFT_PPM_MAX || amount > DRIFT_PPM_MAX)) {
      throw new IllegalArgumentException(
          "\"" + line + "\": the drift must be between -250000 and 250000 parts per million");
    }
    if (kind == FaultKind.DEPLOY && (amount < 1 || amount > Integer.MAX_VALUE)) {
      throw new IllegalArgumentException(
          "\""
              + line
              + "\" requires a positive version, for example: at 2s deploy n1 by 2 for 100ms");
    }
    return new Fault(kind, atNanos, place, other, amount, duration, when, "");
  }

  private static void requireUnset(long value, String keyword, String line) {
    if (value != 0) {
      throw new IllegalArgumentException("\"" + keyword + "\" appears twice in: " + line);
    }
  }

  private static long parseNumber(String token, String line) {
    try {
      return Long.parseLong(token);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "\"" + token + "\" in \"" + line + "\" must be a whole number", e);
    }
  }

  /**
   * Converts replica and client names to lower case, and accepts commas between them. Other targets
   * are case-sensitive.
   */
  private static String place(FaultKind kind, String token) {
    return kind.isOfReplicas() ? token.toLowerCase(Locale.ROOT).replace(',', '+') : token;
  }

  private static FaultKind parseKind(String token, String line) {
    if (token.equalsIgnoreCase("kill")) {
      return FaultKind.CRASH;
    }
    for (FaultKind kind : FaultKind.values()) {
      if (kind.word().equalsIgnoreCase(token)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "\"" + token + "\" in \"" + line + "\" is not a known fault; " + FaultHint.of(token));
  }
}
