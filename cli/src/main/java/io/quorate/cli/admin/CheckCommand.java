// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.admin.GroupCheck.Finding;
import io.quorate.cli.admin.GroupCheck.Result;
import io.quorate.cli.admin.GroupCheck.Sight;
import io.quorate.cli.support.Failures;
import io.quorate.cli.support.GroupOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.ReplicaResponse;
import io.quorate.cli.support.Subcommand;
import io.quorate.cli.support.Table;
import io.quorate.core.port.ReplicaReport;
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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin check}: checks disks, network and clocks against the group's settings. */
@Command(
    name = "check",
    description = "Checks whether a running group is fast enough for its configured timeouts.",
    footer = {
      "",
      "Checks each replica's disk, network and clock, and changes nothing. Run it under normal"
          + " load.",
      "Exits with status 1 if any check fails."
    })
final class CheckCommand extends Subcommand {
  @Mixin private GroupOptions group;

  @Option(names = "--json", description = "Print one JSON object instead of a table.")
  private boolean json;

  @Override
  public Integer call() {
    List<Finding> findings = new ArrayList<>();
    try (QuorateClient client = group.connect()) {
      SortedMap<NodeId, ReplicaResponse> answers = ReplicaResponse.ofAll(client, group.patience());
      ReplicaReport leader = ReplicaResponse.leader(answers);
      SortedMap<NodeId, Sight> sights = new TreeMap<>();
      answers.forEach((node, answer) -> {
        try {
          if (answer.report() == null) {
            findings.add(new Finding(node, "health", Result.BAD, answer.failure()));
          } else {
            sights.put(node, look(client, node, group.patience())); // ask again, now connected
          }
        } catch (CompletionException e) {
          String why = Failures.sentence(Failures.unwrap(e));
          findings.add(new Finding(node, "health", Result.BAD, why));
        }
      });
      NodeId leads = leader == null ? null : leader.protocol().self();
      findings.addAll(
          GroupCheck.of(sights, leads, group.settings().map(CheckCommand::timeout).orElse(null)));
    }
    PrintWriter out = out();
    boolean good = findings.stream().noneMatch(each -> each.result() == Result.BAD);
    if (json) {
      out.println(json(findings, good));
    } else {
      Table table = new Table("NODE", "CHECK", "RESULT", "DETAILS");
      findings.forEach(
          each -> table.add(each.node().value(), each.part(), word(each.result()), each.why()));
      table.print(out);
      out.println(good ? "no problems found" : "some checks failed; see the rows marked bad");
    }
    return good ? 0 : 1;
  }

  /** Returns the configured minimum election timeout, or view change timeout for VSR. */
  private static Duration timeout(QuorateConfig settings) {
    return ConfigDocument.parse(settings.effective())
        .section("quorate." + settings.backend())
        .range(
            settings.backend().equals("vsr") ? "view-change-timeout" : "election-timeout",
            "150 ms .. 300 ms")
        .min();
  }

  private static Sight look(QuorateClient client, NodeId node, Duration patience) {
    long beganNanos = System.nanoTime();
    ReplicaReport report = client.report(node, patience).join();
    long halfMillis = (System.nanoTime() - beganNanos) / 2_000_000 + 1;
    return new Sight(report, System.currentTimeMillis() - halfMillis, halfMillis);
  }

  private static String word(Result result) {
    return result.name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode json(List<Finding> findings, boolean good) {
    ObjectNode object = Json.object().put("ok", good);
    ArrayNode all = object.putArray("findings");
    for (Finding each : findings) {
      all.addObject()
          .put("node", each.node().value())
          .put("part", each.part())
          .put("result", word(each.result()))
          .put("why", each.why());
    }
    return object;
  }
}
