// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks whether a group can switch its backend, and collects the problems of all replicas. */
final class BackendSwitchPlanner {
  static final String NO_LEADER = "no leader is reachable. Run 'quorate status' for details";

  /** The backend whose log and member registrations are in an object store. */
  private static final String S3 = "s3";

  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

  /** The timeout for a replica's own checks, which may include probing a bucket. */
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(5);

  private final BackendSwitchRequestSender sender;
  private final BackendSwitchOptions options;
  private final GroupBackendSwitchStatus group;

  /** The leader's status, or that of the most up-to-date replica if there is no leader. */
  private final BackendSwitchStatus current;

  private final Configuration members;
  private final List<NodeId> reachable = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> unconfigured = new ArrayList<>();

  /**
   * Maps each problem to the affected replicas, or to an empty list if it affects the whole group.
   */
  private final Map<String, List<String>> problems = new LinkedHashMap<>();

  private long stateBytes;
  private @Nullable Duration snapshotTime;

  /**
   * Determines the members of the new backend, and checks their status.
   *
   * @throws BackendSwitchException if required settings are missing, or no replica has returned its
   *     status
   */
  BackendSwitchPlanner(
      BackendSwitchRequestSender sender,
      BackendSwitchOptions options,
      GroupBackendSwitchStatus group,
      SortedMap<NodeId, Endpoint> configuredMembers)
      throws BackendSwitchException {
    this.sender = sender;
    this.options = options;
    this.group = group;
    if (options.target().name().equals(S3) && options.target().settings().isEmpty()) {
      throw BackendSwitchException.notStarted(
          "the s3 backend requires a bucket. Pass --config with a file that sets"
              + " quorate.s3.bucket");
    }
    if (group.replicas().isEmpty()) {
      group.failures().keySet().forEach(node -> addProblem(node, group.describeFailure(node)));
      throw failure();
    }
    current = group.mostRecent().orElseThrow().status();
    members = isLeavingS3() ? registeredAndConfigured(configuredMembers) : current.members();
    members.members().forEach(member -> checkStatus(member.node()));
    // A replica that rejected the status request may be the leader.
    if (group.leader().isEmpty()
        && (problems.isEmpty()
            || group.failures().keySet().stream().noneMatch(group::wasRejectedBy))) {
      problems.put(NO_LEADER, List.of());
    }
    stateBytes = stateBytes(group);
  }

  private boolean isLeavingS3() {
    return current.backend().name().equals(S3);
  }

  /**
   * Returns the registered and the configured members. The registrations alone are incomplete,
   * because an S3 replica deregisters when it shuts down.
   */
  private Configuration registeredAndConfigured(SortedMap<NodeId, Endpoint> configured) {
    SortedMap<NodeId, Member> voters = new TreeMap<>();
    configured.forEach(
        (node, address) -> voters.put(node, new Member(node, Part.VOTER, address.toString())));
    for (Member member : current.members().members()) {
      if (isRegistered(member.node())) {
        voters.put(member.node(), member);
      }
    }
    return new Configuration(List.copyOf(voters.values()), 0);
  }

  private boolean isRegistered(NodeId node) {
    Member member = current.members().member(node);
    return member != null && !member.address().isEmpty();
  }

  private void checkStatus(NodeId node) {
    GroupBackendSwitchStatus.Entry replica = group.replicas().get(node);
    if (group.wasRejectedBy(node)) {
      addProblem(node, group.describeFailure(node));
    } else if (isLeavingS3() && !isRegistered(node)) {
      addUnreachable(
          node,
          "the replica is not registered in the bucket. Start it, remove it from quorate.members");
    } else if (replica == null) {
      addUnreachable(node, group.describeFailure(node) + ". Start it, remove it from the group");
    } else if (GroupHistory.of(replica.status().identity())
        .relationTo(GroupHistory.of(current.identity()))
        .differs()) {
      addProblem(node, "the replica has a different group id. Run 'quorate status' for details");
    } else {
      checkHealth(node, replica.report());
    }
  }

  private void checkHealth(NodeId node, ReplicaReport report) {
    LogSeal earlier = group.latestSeal().orElse(null);
    if (earlier != null && !group.hasCompleted(node, earlier)) {
      addProblem(
          node,
          "the earlier switch to "
              + earlier.successor().name()
              + " has not finished: "
              + group.describeProgress(node, earlier));
      return;
    }
    if (report.role() == Role.HALTED
        || report.protocol().phase().equals(ReplicaStatus.ASIDE)
        || report.suspension().isPresent()) {
      addProblem(node, "the replica is " + report.health());
      return;
    }
    if (report.role() == Role.RECOVERING) {
      addProblem(node, "the replica is recovering. Wait until it has caught up");
    } else if (options.isDryRun()
        && report.isServed()
        && !report.healthy()
        && !report.isCatchingUp()) {
      // A dry run takes no trial snapshot, so assume that the last reported problem persists.
      addProblem(node, report.health());
    }
    reachable.add(node);
  }

  private void addUnreachable(NodeId node, String problem) {
    if (options.isForced()) {
      warnings.add(
          node
              + " is unreachable and was not checked. It remains a member, and will switch"
              + " backends when it reconnects");
    } else {
      addProblem(node, problem + ", or pass --force");
    }
  }

  /**
   * Reports mistakes before the trial snapshots, which can take minutes. Does nothing for a switch
   * to S3, because probing the bucket a second time would be slow too.
   */
  void validateIfQuick() throws BackendSwitchException, InterruptedException {
    if (!options.target().name().equals(S3)) {
      var _ = validate();
    }
  }

  /** Takes a snapshot on all replicas at once, as the switch will, and measures the time. */
  void takeSnapshots() throws InterruptedException {
    List<NodeId> remaining = new ArrayList<>(reachable);
    long deadlineNanos = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
    long longestNanos = 0;
    while (!remaining.isEmpty()) {
      long startNanos = System.nanoTime();
      var responses = sender.ask(remaining, SNAPSHOT_TIMEOUT, AdminRequest.TAKE_SNAPSHOT);
      longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
      remaining.clear();
      responses
          .failures()
          .forEach((node, failure) -> {
            if (SnapshotDownloadInfo.IN_PROGRESS.equals(failure.getMessage())
                && startNanos - deadlineNanos < 0) {
              remaining.add(node);
            } else {
              addProblem(node, "failed to take a trial snapshot: " + failure.getMessage());
            }
          });
      if (!remaining.isEmpty()) {
        BackendSwitchRequestSender.backOff();
      }
    }
    GroupBackendSwitchStatus after = sender.poll();
    stateBytes = stateBytes(after);
    // An idle replica reuses its latest snapshot, in which case the measured time is meaningless.
    if (!snapshotIds(group).containsAll(snapshotIds(after))) {
      snapshotTime = Duration.ofNanos(longestNanos);
    }
  }

  private static List<String> snapshotIds(GroupBackendSwitchStatus group) {
    return group
        .statuses()
        .flatMap(status -> Stream.ofNullable(status.snapshot()))
        .map(SnapshotRef::id)
        .toList();
  }

  private static long stateBytes(GroupBackendSwitchStatus group) {
    long largest = 0;
    for (GroupBackendSwitchStatus.Entry replica : group.replicas().values()) {
      SnapshotRef snapshot = replica.status().snapshot();
      largest =
          Math.max(largest, snapshot == null ? replica.report().logBytes() : snapshot.sizeBytes());
    }
    return largest;
  }

  /**
   * Asks each replica to check the new backend, and returns the seal that starts the switch.
   *
   * @throws BackendSwitchException if this or any earlier check found a problem
   */
  LogSeal validate() throws BackendSwitchException, InterruptedException {
    var request = new BackendSwitchRequest.Check(options.target(), members);
    Map<NodeId, Long> directories = new TreeMap<>();
    unconfigured.clear();
    var responses = sender.ask(reachable, CHECK_TIMEOUT, AdminRequest.of(request));
    responses
        .failures()
        .forEach((node, failure) -> addProblem(node, String.valueOf(failure.getMessage())));
    responses
        .results()
        .forEach((node, result) -> {
          result.problem().lines().forEach(problem -> addProblem(node, withHint(problem)));
          directories.put(node, result.directory());
          if (!result.configured()) {
            unconfigured.add(node.value());
          }
        });
    int needed =
        responses.results().values().stream()
            .mapToInt(BackendSwitchCheckResponse::votersNeeded)
            .max()
            .orElse(1);
    long checked = reachable.stream().filter(members::isVoter).count();
    if (checked < needed && (options.isForced() || problems.isEmpty())) {
      problems.put(
          "the "
              + options.target().name()
              + " backend needs "
              + needed
              + " of the "
              + members.voters().size()
              + " voters to be running, but only "
              + checked
              + " could be checked. Start more replicas",
          List.of());
    }
    if (problems.isEmpty() && options.target().name().equals(S3) && reachable.size() > 1) {
      checkSharedStore();
    }
    if (!problems.isEmpty()) {
      throw failure();
    }
    return new LogSeal(
            current.generation() + 1,
            UUID.randomUUID(),
            options.target(),
            members,
            current.backend(),
            responses.results().firstEntry().getValue().currentLog())
        .withDirectories(directories);
  }

  private void checkSharedStore() throws InterruptedException {
    SharedStoreCheck.run(
            reachable,
            options.target(),
            (node, request) -> sender.ask(List.of(node), CHECK_TIMEOUT, AdminRequest.of(request)))
        .forEach(this::addProblem);
  }

  private static String withHint(String problem) {
    return problem.startsWith(BackendSpecs.UNKNOWN_BACKEND)
        ? problem
            + ". Correct the --to option, or add the backend to the class path of every"
            + " replica"
        : problem;
  }

  /** Describes the switch after it has been validated. */
  BackendSwitchPlan plan() {
    String to = options.target().name();
    List<String> allWarnings = new ArrayList<>(warnings);
    if (!unconfigured.isEmpty()) {
      allWarnings.add(
          "the configuration of "
              + String.join(", ", unconfigured)
              + " does not name the new bucket. After a restart, such a replica cannot use the"
              + " bucket until its file has the s3 section");
    }
    int voters = members.voters().size();
    if (voters < 3 && !to.equals(S3)) {
      allWarnings.add(
          "the group will have only "
              + (voters == 1
                  ? "one voter, so losing its disk will lose all data"
                  : "two voters, so it will stop if either one fails")
              + ". Three voters are needed to tolerate a failure");
    }
    if (isLeavingS3() && !to.equals(S3)) {
      allWarnings.add(
          "the data directories will hold the only copies of the log. Make sure that they are"
              + " on persistent disks, and not in a Kubernetes emptyDir or a container's own"
              + " file system");
    }
    if (BackendSpecs.hasLeaseReads(current.backend())
        && !BackendSpecs.hasLeaseReads(options.target())) {
      allWarnings.add(
          "lease reads will fail after the switch. To keep them enabled, set "
              + BackendSpecs.leaseKey(to)
              + " in the new settings");
    }
    Duration pause = BackendSwitchPauseEstimator.estimate(stateBytes, snapshotTime, to.equals(S3));
    BackendSwitchPauseEstimator.warning(pause).ifPresent(allWarnings::add);
    List<NodeId> learners =
        members.members().stream()
            .map(Member::node)
            .filter(node -> !members.isVoter(node))
            .toList();
    return new BackendSwitchPlan(
        current.backend().name(), to, members.voters(), learners, stateBytes, pause, allWarnings);
  }

  private void addProblem(NodeId node, String problem) {
    problems.computeIfAbsent(problem, _ -> new ArrayList<>()).add(node.value());
  }

  private BackendSwitchException failure() {
    List<String> lines = new ArrayList<>();
    problems.forEach((problem, nodes) ->
        lines.add(nodes.isEmpty() ? problem : String.join(", ", nodes) + ": " + problem));
    return new BackendSwitchException(BackendSwitchException.Outcome.NOT_STARTED, lines);
  }
}
