// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.LeaderLookup;
import io.quorate.cli.support.Subcommand;
import io.quorate.cli.support.Table;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate status}: shows the status that each replica of a group reports. */
@Command(
    name = "status",
    description = "Shows the status of all replicas of a group, including unreachable ones.",
    footer = {
      "",
      "LAG counts the log entries that the leader has committed and the replica has not"
          + " applied.",
      "VERSION is the highest version that the replica's state machine supports."
          + " ACTIVE is the version that is currently in effect.",
      "Object store requests are counted during --sample-time. The hourly cost is"
          + " extrapolated from that sample at Amazon S3 prices.",
      "Exits with status 1 if no leader is reachable, or if different groups have leaders."
    })
public final class StatusCommand extends Subcommand {
  /** The number of role changes in the text output. The JSON output has all of them. */
  private static final int ROLES_SHOWN = 3;

  private static final int LINE_WIDTH = 120;

  /** The numbers that the text output already shows in its "timing" line. */
  private static final List<String> JSON_ONLY_DETAILS =
      List.of(AdaptiveTimeout.MIN_DETAIL, AdaptiveTimeout.MAX_DETAIL, AdaptiveTimeout.DELAY_DETAIL);

  @Mixin private GroupConnectionOptions group;

  @Option(names = "--json", description = "Print one JSON object instead of a table.")
  private boolean json;

  @Option(
      names = "--all-groups",
      description =
          "List all groups at these addresses that you may read, with the unhealthy ones first."
              + " Exit with status 1 if any is unhealthy, or if a host lists none.")
  private boolean allGroups;

  @Option(
      names = "--sample-time",
      paramLabel = "<time>",
      defaultValue = "1s",
      description =
          "How long to sample object store requests, if the backend uses an object store."
              + " Pass 0s to average over each replica's uptime; default ${DEFAULT-VALUE}.")
  private Duration sampleTime;

  @Override
  public Integer call() throws InterruptedException {
    if (allGroups) {
      HostStatus hosts = new HostStatus(group.listGroups());
      PrintWriter out = out();
      out.print(json ? hosts.toJson() + "\n" : hosts.toText(LINE_WIDTH));
      out.flush();
      return hosts.isHealthy() ? 0 : 1;
    }
    try (QuorateClient client = group.connect()) {
      Duration timeout = group.statusTimeout();
      GroupStatus responses = GroupStatus.discover(client, timeout);
      SortedMap<NodeId, ObjectStoreLoad> loads = new TreeMap<>();
      if (responses.reports().values().stream().anyMatch(ObjectStoreLoad::usesObjectStore)) {
        Map<NodeId, ReplicaReport> earlier = sampleTime.isZero() ? Map.of() : responses.reports();
        if (!sampleTime.isZero()) {
          Thread.sleep(sampleTime.toMillis());
          responses = GroupStatus.discover(client, timeout);
        }
        loads.putAll(computeStoreLoads(earlier, responses.reports()));
      }
      @Nullable ReplicaReport leader = responses.leader().orElse(null);
      PrintWriter out = out();
      if (json) {
        out.println(toJson(responses, client.members(), leader, loads));
      } else {
        // One write, so that a reader such as "grep -q" cannot close the pipe between two lines.
        StringWriter text = new StringWriter();
        PrintWriter buffer = new PrintWriter(text);
        buildTable(responses, client.members(), leader).print(buffer, LINE_WIDTH);
        printDetails(responses, loads, buffer);
        out.print(text);
        out.flush();
      }
      if (countServingGroups(responses) > 1) {
        warn(
            "these replicas form several groups, which have different ids and data. See 'Second"
                + " group created by mistake' in docs/operating/recovery.md");
        return 1;
      }
      return leader == null ? 1 : 0;
    }
  }

  private static long countServingGroups(GroupStatus responses) {
    return responses.reports().values().stream()
        .filter(report -> report.role() == Role.LEADER)
        .map(ReplicaReport::identity)
        .filter(GroupIdentity::isKnown)
        .distinct()
        .count();
  }

  private static SortedMap<NodeId, ObjectStoreLoad> computeStoreLoads(
      Map<NodeId, ReplicaReport> earlier, Map<NodeId, ReplicaReport> later) {
    SortedMap<NodeId, ObjectStoreLoad> loads = new TreeMap<>();
    later.forEach((node, report) -> {
      ReplicaReport first = earlier.get(node);
      if (ObjectStoreLoad.usesObjectStore(report)) {
        ObjectStoreLoad.between(first == null ? null : first.counters(), report.counters())
            .ifPresent(load -> loads.put(node, load));
      }
    });
    return loads;
  }

  /** Prints each replica's details below the table, because the fields differ between backends. */
  private static void printDetails(
      GroupStatus responses, SortedMap<NodeId, ObjectStoreLoad> loads, PrintWriter out) {
    for (NodeId node : responses.nodes()) {
      ReplicaReport report = responses.reports().get(node);
      List<String> details =
          report == null
              ? List.of(
                  failureKind(responses, node) + ": " + LeaderLookup.failureOf(responses, node))
              : formatDetails(report, loads.get(node));
      out.println();
      for (String detail : details) {
        FormatUtils.wrap(node + "  ", detail, LINE_WIDTH).forEach(out::println);
      }
    }
  }

  /**
   * Returns the display label for a status key. The key {@code patience} is renamed only for
   * display, because the manual documents it in the JSON output.
   */
  private static String label(String key) {
    return key.equals("patience") ? "timing" : key.replace('_', ' ');
  }

  private static List<String> formatDetails(ReplicaReport report, @Nullable ObjectStoreLoad load) {
    SnapshotRef snapshot = report.snapshot();
    List<String> details = new ArrayList<>();
    details.add("health: " + formatHealth(report));
    details.add("backend: " + report.backend());
    details.add(
        "log: %s; snapshot: %s; sessions: %s"
            .formatted(
                FormatUtils.formatBytes(report.logBytes()),
                snapshot == null ? "none" : "at " + snapshot.slot(),
                report.sessions()));
    report
        .protocol()
        .details()
        .forEach((name, value) -> {
          if (!JSON_ONLY_DETAILS.contains(name)) {
            details.add(label(name) + ": " + value);
          }
        });
    if (load != null) {
      details.add(load.describe());
    }
    details.addAll(pendingWork(report.counters()));
    report.roles().reversed().stream()
        .limit(ROLES_SHOWN)
        .map(StatusCommand::formatRoleChange)
        .forEach(details::add);
    if (report.roles().size() > ROLES_SHOWN) {
      details.add("earlier role changes are omitted; pass --json for more");
    }
    return List.copyOf(details);
  }

  private static String failureKind(GroupStatus responses, NodeId node) {
    return responses.wasRefusedBy(node) ? "refused" : "unreachable";
  }

  private static String formatRoleChange(RoleHistory.Moment moment) {
    RoleChange change = moment.change();
    return "role change: %s in epoch %s at %s"
        .formatted(FormatUtils.formatRole(change.role()), change.epoch(), formatTime(moment));
  }

  private static String formatTime(RoleHistory.Moment moment) {
    return Instant.ofEpochMilli(moment.wallMillis()).toString();
  }

  /** Describes pending effects, backups and timers, if there are any. */
  private static List<String> pendingWork(SortedMap<String, Long> counters) {
    List<String> details = new ArrayList<>();
    long effects = counters.getOrDefault("effects_waiting", 0L);
    if (effects > 0) {
      Duration oldest = Duration.ofMillis(counters.getOrDefault("effects_oldest_ms", 0L));
      details.add(
          "pending effects: "
              + FormatUtils.formatCount(effects)
              + ", oldest age: "
              + FormatUtils.formatDuration(oldest));
    }
    if (counters.containsKey("effects_dead")) {
      details.add(
          FormatUtils.formatCount(counters.get("effects_dead"))
              + " dead letters (see 'quorate admin effects list')");
    }
    long failed = counters.getOrDefault("background_commands_failed", 0L);
    if (failed > 0) {
      details.add(
          "failed commands of timers and effects: "
              + FormatUtils.formatCount(failed)
              + " (see the log)");
    }
    if (counters.containsKey("backup_age_ms")) {
      Duration age = Duration.ofMillis(counters.get("backup_age_ms"));
      details.add("the newest backup is " + FormatUtils.formatDuration(age) + " old");
    } else if (counters.containsKey("backups_failed")) {
      details.add("there is no backup yet");
    }
    if (counters.containsKey("timers")) {
      details.add(FormatUtils.formatCount(counters.get("timers")) + " timers");
    }
    return List.copyOf(details);
  }

  private static Table buildTable(
      GroupStatus responses, SortedMap<NodeId, Endpoint> members, @Nullable ReplicaReport leader) {
    Table table =
        new Table(
            "NODE", "ADDRESS", "ROLE", "EPOCH", "LEADER", "COMMIT", "APPLIED", "LAG", "VERSION",
            "ACTIVE", "HEALTH");
    for (NodeId id : responses.nodes()) {
      String node = id.value();
      String address = String.valueOf(members.get(id));
      ReplicaReport report = responses.reports().get(id);
      if (report == null) {
        table.add(
            node, address, "-", "-", "-", "-", "-", "-", "-", "-", failureKind(responses, id));
        continue;
      }
      ReplicaStatus status = report.protocol();
      table.add(
          node,
          address,
          FormatUtils.formatRole(status.role()),
          Long.toString(status.epoch()),
          status.leader() == null ? "-" : status.leader().value(),
          Long.toString(status.commitSlot()),
          Long.toString(report.appliedSlot()),
          formatLag(report, leader),
          formatVersion(report, ReplicaReport.VERSION),
          formatVersion(report, ReplicaReport.ACTIVE_VERSION),
          summarizeHealth(report));
    }
    return table;
  }

  private static String summarizeHealth(ReplicaReport report) {
    if (!report.healthy()) {
      return report.isCatchingUp() ? "catching up" : "unhealthy";
    }
    if (report.isIn(ServingState.LAGGING)) {
      return "lagging";
    }
    return WaitingTimeLimiter.isOverloaded(report) ? "overloaded" : "ok";
  }

  /** Returns a version from the report, or "-" if the replica reports none. */
  private static String formatVersion(ReplicaReport report, String counter) {
    Long version = report.counters().get(counter);
    return version == null ? "-" : version.toString();
  }

  /**
   * Returns the replica's health description. Appends the reason for its current role, unless the
   * description already ends with that reason.
   */
  private static String formatHealth(ReplicaReport report) {
    String reason = report.protocol().roleReason();
    return report.health() + (report.health().endsWith(reason) ? "" : " (" + reason + ")");
  }

  private static String formatLag(ReplicaReport report, @Nullable ReplicaReport leader) {
    return leader == null ? "?" : Long.toString(lagSlots(report, leader));
  }

  private static long lagSlots(ReplicaReport report, ReplicaReport leader) {
    return Math.max(0, leader.protocol().commitSlot() - report.appliedSlot());
  }

  private static ObjectNode toJson(
      GroupStatus responses,
      SortedMap<NodeId, Endpoint> members,
      @Nullable ReplicaReport leader,
      SortedMap<NodeId, ObjectStoreLoad> loads) {
    ObjectNode object = Json.object();
    object.put("leader", leader == null ? null : leader.protocol().self().value());
    ArrayNode replicas = object.putArray("replicas");
    responses
        .nodes()
        .forEach(node -> {
          ObjectNode replica = replicas.addObject();
          replica.put("node", node.value());
          replica.put("address", String.valueOf(members.get(node)));
          ReplicaReport report = responses.reports().get(node);
          replica.put("reachable", report != null);
          if (report == null) {
            replica.put("why", LeaderLookup.failureOf(responses, node));
          } else {
            addReplicaFields(replica, report, leader);
            ObjectStoreLoad load = loads.get(node);
            if (load != null) {
              load.write(replica.putObject("load"));
            }
          }
        });
    return object;
  }

  private static void addReplicaFields(
      ObjectNode replica, ReplicaReport report, @Nullable ReplicaReport leader) {
    ReplicaStatus status = report.protocol();
    NodeId known = status.leader();
    SnapshotRef snapshot = report.snapshot();
    replica.put("group", report.group().value());
    replica.put("backend", report.backend());
    replica.put("role", FormatUtils.formatRole(status.role()));
    replica.put("phase", status.phase());
    replica.put("epoch", status.epoch());
    replica.put("leader", known == null ? null : known.value());
    replica.put("reason", status.roleReason());
    replica.put("first_slot", status.firstSlot());
    replica.put("last_slot", status.lastSlot());
    replica.put("durable_slot", status.durableSlot());
    replica.put("commit_slot", status.commitSlot());
    replica.put("applied_slot", report.appliedSlot());
    replica.put("applied_index", report.appliedIndex());
    if (leader != null) {
      replica.put("lag_slots", lagSlots(report, leader));
    }
    replica.put("log_bytes", report.logBytes());
    if (snapshot != null) {
      replica.putObject("snapshot").put("slot", snapshot.slot()).put("bytes", snapshot.sizeBytes());
    }
    replica.put("sessions", report.sessions());
    replica.put("healthy", report.healthy());
    replica.put("health", report.health());
    ObjectNode details = replica.putObject("details");
    status.details().forEach(details::put);
    ObjectNode counters = replica.putObject("counters");
    report.counters().forEach(counters::put);
    ArrayNode roles = replica.putArray("roles");
    for (RoleHistory.Moment moment : report.roles()) {
      RoleChange change = moment.change();
      NodeId leaderId = change.leader();
      roles
          .addObject()
          .put("since", formatTime(moment))
          .put("role", FormatUtils.formatRole(change.role()))
          .put("epoch", change.epoch())
          .put("leader", leaderId == null ? null : leaderId.value())
          .put("reason", change.reason());
    }
    ArrayNode peers = replica.putArray("peers");
    for (ReplicaStatus.Peer peer : status.peers()) {
      peers
          .addObject()
          .put("node", peer.node().value())
          .put("mode", peer.mode())
          .put("match_slot", peer.matchSlot())
          .put("silent_ms", peer.silentNanos() / 1_000_000);
    }
  }
}
