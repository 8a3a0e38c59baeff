// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.EscapingWriter;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Table;
import io.quorate.node.config.Endpoint;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The output of {@code quorate status --all-groups}. */
final class HostStatus {
  private record Row(Endpoint address, HostedGroup status) {}

  private final List<Row> rows = new ArrayList<>();
  private final SortedMap<Endpoint, String> failures = new TreeMap<>();

  /** Waits for the responses. */
  HostStatus(Map<Endpoint, CompletableFuture<List<HostedGroup>>> responses) {
    responses.forEach((address, response) -> {
      try {
        List<HostedGroup> groups = response.join();
        groups.forEach(status -> rows.add(new Row(address, status)));
        if (groups.isEmpty()) {
          failures.put(
              address,
              "you may not read any of its groups. Pass --token-file, or check"
                  + " quorate.access.read");
        }
      } catch (CompletionException e) {
        failures.put(address, ErrorHandler.describe(e));
      }
    });
    rows.sort(Comparator.comparing(Row::status));
  }

  boolean isHealthy() {
    return failures.isEmpty() && rows.stream().allMatch(row -> row.status().healthy());
  }

  /** Puts the problems before the table, which may have thousands of rows. */
  String toText(int lineWidth) {
    StringWriter text = new StringWriter();
    PrintWriter out = new EscapingWriter(new PrintWriter(text));
    failures.forEach((address, reason) ->
        FormatUtils.wrap(address + "  ", reason, lineWidth).forEach(out::println));
    Table table =
        new Table("GROUP", "NODE", "ADDRESS", "BACKEND", "ROLE", "LEADER", "APPLIED", "HEALTH");
    for (Row row : rows) {
      HostedGroup status = row.status();
      if (!status.healthy()) {
        FormatUtils.wrap(status.group() + "/" + status.node() + "  ", status.health(), lineWidth)
            .forEach(out::println);
      }
      boolean running = !status.backend().isEmpty();
      table.add(
          status.group().value(),
          status.node().value(),
          row.address().toString(),
          running ? status.backend() : "-",
          FormatUtils.formatRole(status.role()),
          status.leader().map(NodeId::value).orElse("-"),
          running ? Long.toString(status.appliedIndex()) : "-",
          status.healthy() ? "ok" : "unhealthy");
    }
    if (!rows.isEmpty()) {
      if (!isHealthy()) {
        out.println();
      }
      table.print(out);
    }
    out.flush();
    return text.toString();
  }

  ObjectNode toJson() {
    ObjectNode object = Json.object();
    ArrayNode failed = object.putArray("failed_hosts");
    failures.forEach((address, reason) ->
        failed.addObject().put("address", address.toString()).put("why", reason));
    ArrayNode replicas = object.putArray("replicas");
    for (Row row : rows) {
      HostedGroup status = row.status();
      replicas
          .addObject()
          .put("group", status.group().value())
          .put("node", status.node().value())
          .put("address", row.address().toString())
          .put("backend", status.backend())
          .put("role", FormatUtils.formatRole(status.role()))
          .put("leader", status.leader().map(NodeId::value).orElse(null))
          .put("applied_index", status.appliedIndex())
          .put("healthy", status.healthy())
          .put("health", status.health());
    }
    return object;
  }
}
