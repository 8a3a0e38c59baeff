// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.FaultValidator;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.fault.Trigger;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.workload.WorkloadOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes plans as text, so that they can be saved, shared and replayed on any backend.
 *
 * <pre>
 * # description of the scenario
 * seed 7
 * time 20s
 * base calm          # or random options for: swarm, none, crash,partition, store:swarm (S3), …
 * network calm       # no background message loss, duplication or reordering; or distant
 * nodes 3
 * quorum 2           # replicas that commit an entry, if the protocol has flexible quorums
 * clients 2
 * errands yes        # some commands set timers and emit effects
 * advanced yes       # tickets, watches, submitAs; settings may differ between replicas
 * features sleep,bursts
 * at 2s isolate leader for 3s
 * at 4s crash n2 for 500ms
 * when n3 leads crash n3 for 500ms
 * </pre>
 *
 * <p>All settings are optional. The defaults are seed 1, 20 s, base {@code calm}, three replicas
 * and three clients.
 */
public final class SimScript {
  private static final int NODES_MAX = 9;
  private static final int CLIENTS_MAX = 100;

  private final List<Fault> faults = new ArrayList<>();
  private final List<Integer> faultLines = new ArrayList<>();
  private final Map<String, Setting> settings = new HashMap<>();
  private final Consumer<String> warnings;
  private OptionalLong seed;
  private OptionalLong time;
  private String base = SimPlan.CALM;
  private String network = "";
  private int nodes;
  private int quorum;
  private int quorumLine;
  private int clients = -1;
  private boolean timersAndEffects;
  private boolean advanced;
  private final List<SimFeature> features = new ArrayList<>();

  private record Setting(int line, String value) {}

  private SimScript(OptionalLong seed, OptionalLong time, Consumer<String> warnings) {
    this.warnings = warnings;
    this.seed = seed;
    this.time = time;
  }

  /**
   * Parses a script.
   *
   * @throws IllegalArgumentException if the script is invalid; the message gives the line number
   */
  public static SimPlan parse(String text) {
    return parse(text, OptionalLong.empty(), OptionalLong.empty());
  }

  /**
   * Parses a script, optionally overriding its seed and time.
   *
   * @throws IllegalArgumentException if the script is invalid; the message gives the line number
   */
  public static SimPlan parse(String text, OptionalLong seed, OptionalLong timeNanos) {
    return parse(text, seed, timeNanos, warning -> {});
  }

  /**
   * Parses a script and reports the lines that are valid but have no effect.
   *
   * @param warnings receives the warnings, each of which starts with a line number
   * @throws IllegalArgumentException if the script is invalid; the message gives the line number
   */
  public static SimPlan parse(
      String text, OptionalLong seed, OptionalLong timeNanos, Consumer<String> warnings) {
    SimScript script = new SimScript(seed, timeNanos, warnings);
    String[] lines = text.replace('\uFEFF', ' ').split("\r\n|\r|\n", -1);
    for (int i = 0; i < lines.length; i++) {
      String line = lines[i].replaceAll("#.*", "").replace('\u00A0', ' ').trim();
      try {
        if (!line.isEmpty()) {
          script.parseLine(line, i + 1);
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return script.buildPlan();
  }

  private void parseLine(String line, int number) {
    String[] words = line.split("\\s+", 2);
    String value = words.length == 2 ? words[1].toLowerCase(Locale.ROOT) : "";
    String keyword = words[0].toLowerCase(Locale.ROOT);
    switch (keyword) {
      case "seed" -> seed = OptionalLong.of(seed.orElse(parseSeed(value)));
      case "time" -> time = OptionalLong.of(time.orElse(parseTime(value)));
      case "base" -> {
        base = value;
        if (!base.equals(SimPlan.CALM)) {
          RandomSimulationPlanGenerator.checkNames(base);
        }
      }
      case "network" -> {
        if (!value.equals("calm") && !value.equals("distant")) {
          throw new IllegalArgumentException(
              "network must be \"calm\" or \"distant\", was \"" + value + '"');
        }
        network = value;
      }
      case "nodes" -> nodes = parseInt("nodes", value, 1, NODES_MAX);
      case "quorum" -> {
        quorum = parseInt("quorum", value, 1, NODES_MAX);
        quorumLine = number;
      }
      case "clients" -> clients = parseInt("clients", value, 0, CLIENTS_MAX);
      case "errands" -> timersAndEffects = parseYesNo("errands", value);
      case "advanced" -> advanced = parseYesNo("advanced", value);
      case "level" -> {} // Earlier releases wrote the feature level.
      case "features" -> {
        features.clear();
        for (String word : value.split(",", -1)) {
          features.add(SimFeature.named(word.trim()));
        }
      }
      case "at", "when" -> {
        faults.add(Fault.parse(line));
        faultLines.add(number);
        return;
      }
      default ->
          throw new IllegalArgumentException(
              "\""
                  + words[0]
                  + "\" is not a valid keyword; use seed, time, base, network, nodes, quorum,"
                  + " clients, errands, advanced, features, at or when");
    }
    warnIfRepeated(keyword, new Setting(number, value));
  }

  private void warnIfRepeated(String keyword, Setting setting) {
    Setting earlier = settings.put(keyword, setting);
    if (earlier != null && !earlier.value().equals(setting.value())) {
      warn(
          setting.line(),
          keyword + " is also set on line " + earlier.line() + ". Remove one of them");
    }
  }

  private void warn(int line, String message) {
    warnings.accept("line " + line + ": " + message);
  }

  private static boolean parseYesNo(String name, String value) {
    if (!value.equals("yes") && !value.equals("no")) {
      throw new IllegalArgumentException(name + " must be \"yes\" or \"no\", was \"" + value + '"');
    }
    return value.equals("yes");
  }

  private static long parseSeed(String value) {
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("seed must be a whole number, was \"" + value + "\"", e);
    }
  }

  private static long parseTime(String value) {
    long nanos = ScriptDurations.parseNanos(value);
    if (nanos <= 0) {
      throw new IllegalArgumentException("time must be positive, was \"" + value + "\"");
    }
    return nanos;
  }

  private static int parseInt(String name, String value, int min, int max) {
    try {
      int number = Integer.parseInt(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw invalidNumber(name, value, min, max);
    }
    throw invalidNumber(name, value, min, max);
  }

  private static IllegalArgumentException invalidNumber(
      String name, String value, int min, int max) {
    return new IllegalArgumentException(
        name + " must be a number from " + min + " to " + max + ", was \"" + value + "\"");
  }

  private SimPlan buildPlan() {
    long planSeed = seed.orElse(1);
    long nanos = time.orElse(ScriptDurations.parseNanos("20s"));
    SimPlan plan =
        base.equals(SimPlan.CALM)
            ? new SimPlan(
                planSeed,
                base,
                nanos,
                RandomSimulationPlanGenerator.RECOVERY_TIMEOUT_NANOS,
                ClusterOptions.calm(3),
                WorkloadOptions.CALM,
                List.of(),
                0)
            : RandomSimulationPlanGenerator.regenerate(planSeed, nanos, base);
    if (nodes != 0) {
      plan = plan.withCluster(plan.cluster().withNodes(nodes));
    }
    if (network.equals("distant")) {
      plan = plan.withCluster(plan.cluster().withDistantNetwork());
    }
    if (clients >= 0) {
      plan = plan.withWorkload(plan.workload().withClients(clients));
    }
    // Always read the "errands" and "advanced" settings from the script, even if the other options
    // are random. Older scripts do not set them and must behave as before.
    plan = plan.withWorkload(plan.workload().withErrands(timersAndEffects).withAdvanced(advanced));
    for (SimFeature feature : features) {
      plan = plan.with(feature, true);
    }
    checkTargets(plan);
    for (int i = 0; i < faults.size(); i++) {
      checkFault(faults.get(i), faultLines.get(i), nanos);
    }
    if (quorum > plan.cluster().nodes()) {
      throw new IllegalArgumentException(
          "line "
              + quorumLine
              + ": quorum must be at most the number of nodes, "
              + plan.cluster().nodes()
              + ", was "
              + quorum);
    }
    return (network.equals("calm") ? plan.withCalmNetwork() : plan)
        .withFaults(faults)
        .withQuorum(quorum);
  }

  private void checkFault(Fault fault, int line, long endNanos) {
    try {
      FaultValidator.validate(fault);
      if (fault.kind() == FaultKind.OPERATE && !features.contains(SimFeature.OPERATOR)) {
        throw new IllegalArgumentException("\"operate\" requires the line \"features operator\"");
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("line " + line + ": " + e.getMessage(), e);
    }
    String warning = FaultValidator.warning(fault);
    if (fault.atNanos() > endNanos) {
      warn(
          line,
          ("the fault at %s is skipped, because the scenario ends at %s. Increase the"
                  + " \"time\" setting")
              .formatted(
                  ScriptDurations.format(fault.atNanos()), ScriptDurations.format(endNanos)));
    } else if (warning != null) {
      warn(line, warning);
    }
  }

  /** Checks that faults refer only to replicas and clients that exist. */
  private void checkTargets(SimPlan plan) {
    for (int i = 0; i < faults.size(); i++) {
      Fault fault = faults.get(i);
      checkTrigger(fault.when(), plan, faultLines.get(i));
      int places = (fault.place().equals("-") ? 0 : 1) + (fault.other().equals("-") ? 0 : 1);
      boolean allKeys = fault.kind() == FaultKind.STORE_SLOW && places == 0;
      if (places != fault.kind().places() && !allKeys) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "line %d: %s takes %d target(s), but got %d: %s",
                faultLines.get(i),
                fault.kind().word(),
                fault.kind().places(),
                places,
                fault));
      }
      if (fault.kind().isOfReplicas()) {
        for (String target : (fault.place() + "+" + fault.other()).split("\\+")) {
          if (!targetExists(target, plan) && !isAddedByScript(target)) {
            throw new IllegalArgumentException(
                "line "
                    + faultLines.get(i)
                    + ": \""
                    + target
                    + "\" is not a valid target; use leader, follower, n1 to n"
                    + plan.cluster().nodes()
                    + (plan.workload().clients() == 0
                        ? ""
                        : " or c1 to c" + plan.workload().clients()));
          }
        }
      }
    }
  }

  private void checkTrigger(@Nullable Trigger when, SimPlan plan, int line) {
    if (when != null && when.who().matches("n[1-9]") && !targetExists(when.who(), plan)) {
      if (!isAddedByScript(when.who())) {
        throw new IllegalArgumentException(
            "line "
                + line
                + ": the trigger refers to unknown node "
                + when.who()
                + "; use n1 to n"
                + plan.cluster().nodes());
      }
    }
  }

  private boolean isAddedByScript(String target) {
    return faults.stream()
        .anyMatch(fault ->
            switch (fault.kind()) {
              case ADD, ADD_LEARNER -> fault.place().equals(target);
              case REPLACE -> fault.other().equals(target);
              default -> false;
            });
  }

  private static boolean targetExists(String target, SimPlan plan) {
    if (target.equals("-") || target.equals("leader") || target.equals("follower")) {
      return true;
    }
    if (!target.matches("[nc][1-9][0-9]{0,2}")) {
      return false;
    }
    int number = Integer.parseInt(target.substring(1));
    int nodes = plan.has(SimFeature.OPERATOR) ? NODES_MAX : plan.cluster().nodes();
    return number <= (target.startsWith("n") ? nodes : plan.workload().clients());
  }

  /** Formats a plan as a script that {@link #parse} accepts. */
  public static String text(SimPlan plan) {
    StringBuilder text = new StringBuilder();
    text.append("seed ").append(plan.seed()).append('\n');
    text.append("time ").append(ScriptDurations.format(plan.timeNanos())).append('\n');
    text.append("base ").append(plan.source()).append('\n');
    if (plan.cluster().peerLink().equals(LinkProfile.DISTANT)) {
      text.append("network distant\n");
    } else if (!plan.source().equals(SimPlan.CALM) && plan.hasCalmNetwork()) {
      text.append("network calm\n");
    }
    text.append("nodes ").append(plan.cluster().nodes()).append('\n');
    if (plan.quorum() != 0) {
      text.append("quorum ").append(plan.quorum()).append('\n');
    }
    text.append("clients ").append(plan.workload().clients()).append('\n');
    if (plan.workload().errands()) {
      text.append("errands yes\n");
    }
    if (plan.workload().advanced()) {
      text.append("advanced yes\n");
    }
    if (!plan.features().isEmpty()) {
      text.append("features ").append(String.join(",", plan.features())).append('\n');
    }
    for (Fault fault : plan.faults()) {
      text.append(fault).append('\n');
    }
    return text.toString();
  }
}
