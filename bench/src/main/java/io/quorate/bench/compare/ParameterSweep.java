// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.quorate.node.config.Quantities;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A comparison repeated for several values of one option.
 *
 * @param option the option that varies, or empty if there is only one point
 * @param points the points in execution order
 */
public record ParameterSweep(String option, List<CompareOptions> points) {
  /** The configuration key for the {@code linger} option. */
  public static final String LINGER_KEY = "quorate.s3.linger";

  /** Makes an immutable copy of the list. */
  public ParameterSweep {
    points = List.copyOf(points);
  }

  /** Returns a sweep that runs the comparison once, without varying any option. */
  public static ParameterSweep none(CompareOptions options) {
    return new ParameterSweep("", List.of(options));
  }

  /** Returns true if no option is swept. */
  public boolean isNone() {
    return option.isEmpty();
  }

  /**
   * Parses the argument of {@code --sweep}.
   *
   * @param text the argument, such as {@code clients=1,16,64}
   * @param base the values of all other options
   * @throws IllegalArgumentException if the argument is invalid
   */
  public static ParameterSweep parse(String text, CompareOptions base) {
    int equals = text.indexOf('=');
    String option = equals < 0 ? text : text.substring(0, equals);
    BiConsumer<CompareOptions.Builder, String> change =
        switch (option) {
          case "clients" -> (point, value) -> point.clients = parsePositiveInt(value);
          case "replicas" -> (point, value) -> point.replicas = parsePositiveInt(value);
          case "payload" ->
              (point, value) -> point.payloadBytes = Quantities.size(value).toIntBytes();
          case "linger" ->
              (point, value) -> point.settings.put(LINGER_KEY, validateDuration(value));
          default -> null;
        };
    if (equals < 0 || change == null || equals == text.length() - 1) {
      throw new IllegalArgumentException(
          "--sweep must be 'clients=', 'replicas=', 'payload=' or 'linger=' followed by"
              + " comma-separated values, such as 'clients=1,16,64'; was \""
              + text
              + "\"");
    }
    if (option.equals("linger") && !base.backends().contains("s3")) {
      throw new IllegalArgumentException(
          "--sweep linger applies only to the s3 backend. Add s3 to --backends");
    }
    if (base.runningGroup() != null && (option.equals("replicas") || option.equals("linger"))) {
      throw new IllegalArgumentException(
          "--sweep "
              + option
              + " is not supported for a running group. Only 'clients' and 'payload' can be"
              + " varied");
    }
    if (base.customMachine() != null && option.equals("payload")) {
      throw new IllegalArgumentException("--sweep payload cannot be combined with --machine");
    }
    List<CompareOptions> points = new ArrayList<>();
    for (String each : text.substring(equals + 1).split(",", -1)) {
      String value = each.strip();
      if (points.stream().anyMatch(point -> point.point().equals(value))) {
        throw new IllegalArgumentException("--sweep " + text + " names " + value + " twice");
      }
      try {
        CompareOptions.Builder point = base.toBuilder();
        point.point = value;
        change.accept(point, value);
        points.add(point.build());
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "--sweep " + option + " values must be positive integers, was \"" + value + "\"", e);
      }
    }
    return new ParameterSweep(option, points);
  }

  /** Runs the comparison once for each parameter value, in order. */
  public List<RunResult> run(ComparisonRunner.Progress progress) throws InterruptedException {
    List<RunResult> runs = new ArrayList<>();
    for (CompareOptions point : points) {
      progress.onSweepPoint(option, point.point());
      runs.addAll(new ComparisonRunner(point, progress).run());
    }
    return runs;
  }

  /** Returns the total number of runs. */
  public int runs() {
    return points.stream().mapToInt(point -> point.repeat() * point.backends().size()).sum();
  }

  private static int parsePositiveInt(String value) {
    int number = Integer.parseInt(value);
    if (number < 1) {
      throw new NumberFormatException(value);
    }
    return number;
  }

  private static String validateDuration(String value) {
    try {
      var _ = ConfigFactory.parseString("time = " + value).getDuration("time");
      return value;
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "--sweep linger values must be durations such as 0ms or 20ms, was \"" + value + "\"", e);
    }
  }
}
