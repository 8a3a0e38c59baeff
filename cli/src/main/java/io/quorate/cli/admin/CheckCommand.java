// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.admin.GroupHealthCheck.CheckResult;
import io.quorate.cli.admin.GroupHealthCheck.Finding;
import io.quorate.cli.admin.GroupHealthCheck.StatusSample;
import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.LeaderLookup;
import io.quorate.cli.support.Table;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.config.ConfigDocument;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate admin check}: checks disks, network and clocks against the group's settings. */
@Command(
    name = "check",
    description = "Checks a running group's disk latency, network delay and clock skew.",
    footer = {
      "",
      "Compares the measurements of each replica with its configured timeouts. This command is"
          + " read-only. Run it while the group is under normal load.",
      "Exits with status 1 if any check fails."
    })
final class CheckCommand extends ClientCommand {
  private static final String BOOTSTRAP_ADVICE =
      "set 'bootstrap = never' on every replica, so that an empty disk or bucket cannot start a"
          + " second group";

  @Option(names = "--json", description = "Print one JSON object instead of a table.")
  private boolean json;

  @Override
  protected int run(QuorateClient client) {
    List<Finding> findings = new ArrayList<>();

    GroupStatus status = GroupStatus.discover(client, group.statusTimeout());
    SortedMap<NodeId, StatusSample> samples = new TreeMap<>();
    for (NodeId node : status.failures().keySet()) {
      findings.add(
          new Finding(node, "health", CheckResult.BAD, LeaderLookup.failureOf(status, node)));
    }
    for (NodeId node : status.reports().keySet()) {
      try {
        // Request the status again, so that the timing excludes connection setup.
        samples.put(node, fetchStatus(client, node, group.statusTimeout()));
      } catch (CompletionException e) {
        String reason = ErrorHandler.describe(e);
        findings.add(new Finding(node, "health", CheckResult.BAD, reason));
      }
    }
    findings.addAll(
        GroupHealthCheck.evaluate(
            samples,
            status.leader().map(ReplicaReport::node).orElse(null),
            group
                .settings()
                .filter(settings -> usesConfiguredBackend(settings, samples))
                .map(CheckCommand::electionTimeout)
                .orElse(null)));
    PrintWriter out = out();
    boolean passed = findings.stream().noneMatch(each -> each.result() == CheckResult.BAD);
    List<String> recommendations =
        group.settings().filter(QuorateConfig::bootstrapsAutomatically).isPresent()
            ? List.of(BOOTSTRAP_ADVICE)
            : List.of();
    if (json) {
      ObjectNode object = toJson(findings, passed);
      recommendations.forEach(object.putArray("recommendations")::add);
      out.println(object);
    } else {
      Table table = new Table("NODE", "CHECK", "RESULT", "DETAILS");
      findings.forEach(each ->
          table.add(each.node().value(), each.part(), label(each.result()), each.explanation()));
      table.print(out);
      recommendations.forEach(each -> out.println("recommendation: " + each));
      out.println(passed ? "no problems found" : "some checks failed; see the rows marked 'bad'");
    }
    return passed ? 0 : 1;
  }

  /** Returns false if the group has been switched to a backend other than the configured one. */
  private static boolean usesConfiguredBackend(
      QuorateConfig settings, SortedMap<NodeId, StatusSample> samples) {
    return samples.values().stream()
        .allMatch(sample -> sample.report().backend().equals(settings.backend()));
  }

  /** Returns the configured minimum election timeout, or view change timeout for VSR. */
  private static Duration electionTimeout(QuorateConfig settings) {
    return ConfigDocument.parse(settings.effective())
        .section("quorate." + settings.backend())
        .range(
            settings.backend().equals("vsr") ? "view-change-timeout" : "election-timeout",
            "150 ms .. 300 ms")
        .min();
  }

  private static StatusSample fetchStatus(QuorateClient client, NodeId node, Duration timeout) {
    long startNanos = System.nanoTime();
    ReplicaReport report = client.report(node, timeout).join();
    long halfRoundTripMillis = (System.nanoTime() - startNanos) / 2_000_000 + 1;
    return new StatusSample(
        report, System.currentTimeMillis() - halfRoundTripMillis, halfRoundTripMillis);
  }

  private static String label(CheckResult result) {
    return result.name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode toJson(List<Finding> findings, boolean passed) {
    ObjectNode object = Json.object().put("ok", passed);
    ArrayNode all = object.putArray("findings");
    for (Finding each : findings) {
      all.addObject()
          .put("node", each.node().value())
          .put("part", each.part())
          .put("result", label(each.result()))
          .put("why", each.explanation());
    }
    return object;
  }
}
