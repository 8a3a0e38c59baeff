// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * A comparison repeated for several values of one option.
 *
 * @param option the option that varies, or empty if there is only one point
 * @param points the points in execution order
 */
public record ParameterSweep(String option, List<Point> points) {
  /** The configuration key for the {@code linger} option. */
  public static final String LINGER_KEY = "quorate.s3.linger";

  /**
   * A single value of the swept parameter, together with the resulting options.
   *
   * @param label the option's value as the user wrote it, or empty if there is no sweep
   * @param options the comparison's options at this point
   */
  public record Point(String label, CompareOptions options) {}

  /** Applies a value of the swept option to the base options. */
  private interface Change {
    CompareOptions apply(CompareOptions base, String value);
  }

  /** Makes an immutable copy of the list. */
  public ParameterSweep {
    points = List.copyOf(points);
  }

  /** Returns a sweep that runs the comparison once, without varying any option. */
  public static ParameterSweep none(CompareOptions options) {
    return new ParameterSweep("", List.of(new Point("", options)));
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
   * @param bytes parses a size such as {@code 4KiB}
   * @throws IllegalArgumentException if the argument is invalid
   */
  public static ParameterSweep parse(
      String text, CompareOptions base, ToLongFunction<String> bytes) {
    int equals = text.indexOf('=');
    String option = equals < 0 ? text : text.substring(0, equals);
    Change change =
        switch (option) {
          case "clients" -> (options, value) -> with(options, parsePositiveInt(value), 0, 0, "");
          case "replicas" -> (options, value) -> with(options, 0, parsePositiveInt(value), 0, "");
          case "payload" ->
              (options, value) ->
                  with(options, 0, 0, Math.toIntExact(bytes.applyAsLong(value)), "");
          case "linger" -> (options, value) -> with(options, 0, 0, 0, validateDuration(value));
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
    if (base.deployment().runningGroup() != null
        && (option.equals("replicas") || option.equals("linger"))) {
      throw new IllegalArgumentException(
          "--sweep "
              + option
              + " is not supported for a running group. Only 'clients' and 'payload' can be"
              + " varied");
    }
    if (base.customMachine() != null && option.equals("payload")) {
      throw new IllegalArgumentException("--sweep payload cannot be combined with --machine");
    }
    List<Point> points = new ArrayList<>();
    for (String each : text.substring(equals + 1).split(",", -1)) {
      String value = each.strip();
      if (points.stream().anyMatch(point -> point.label.equals(value))) {
        throw new IllegalArgumentException("--sweep " + text + " names " + value + " twice");
      }
      try {
        points.add(new Point(value, change.apply(base, value)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "--sweep " + option + " values must be positive integers, was \"" + value + "\"", e);
      }
    }
    return new ParameterSweep(option, points);
  }

  /** Runs the comparison once for each parameter value, in order. */
  public List<ParameterSweepResult> run(ComparisonRunner.Progress progress, OverloadPlan overload)
      throws InterruptedException {
    List<ParameterSweepResult> runs = new ArrayList<>();
    for (Point point : points) {
      progress.onSweepPoint(option, point.label);
      for (RunResult measured : new ComparisonRunner(point.options, progress).run(overload)) {
        runs.add(new ParameterSweepResult(point.label, point.options, measured));
      }
    }
    return runs;
  }

  /** Returns the total number of runs. */
  public int runs() {
    return points.stream()
        .mapToInt(point -> point.options.repeat() * point.options.backends().size())
        .sum();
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

  /** Returns a copy with the given values. Zero or an empty string leaves an option unchanged. */
  private static CompareOptions with(
      CompareOptions base, int clients, int replicas, int payloadBytes, String linger) {
    TreeMap<String, String> settings = new TreeMap<>(base.settings());
    if (!linger.isEmpty()) {
      settings.put(LINGER_KEY, linger);
    }
    return new CompareOptions(
        base.backends(),
        replicas == 0 ? base.replicas() : replicas,
        base.warmup(),
        base.autoWarmup(),
        base.duration(),
        clients == 0 ? base.clients() : clients,
        base.ratePerSecond(),
        payloadBytes == 0 ? base.payloadBytes() : payloadBytes,
        base.readPercent(),
        base.keys(),
        base.fault(),
        base.repeat(),
        base.seed(),
        base.report(),
        base.store(),
        settings,
        base.mode(),
        base.deployment(),
        base.customMachine());
  }
}
