// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.error.NotLeader;
import io.quorate.core.group.LogSeal;
import io.quorate.node.BackendSwitchException.Outcome;
import io.quorate.node.BackendSwitchListener.Step;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.config.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Runs one call of {@link QuorateClient#switchBackend} on the calling thread. */
final class BackendSwitchCoordinator {
  /**
   * How long the operator may take to confirm a switch before its preconditions are checked again.
   * They are not always rechecked, because probing a bucket is slow.
   */
  private static final long RECHECK_AFTER_NANOS = 1_000_000_000;

  private final BackendSwitchRequestSender sender;
  private final SortedMap<NodeId, Endpoint> configuredMembers;
  private final BackendSwitchOptions options;
  private final BackendSwitchListener listener;

  /** The outcome to report if the call fails now. */
  private Outcome outcome = Outcome.NOT_STARTED;

  BackendSwitchCoordinator(
      BackendSwitchRequestSender sender,
      SortedMap<NodeId, Endpoint> configuredMembers,
      BackendSwitchOptions options,
      BackendSwitchListener listener) {
    this.sender = sender;
    this.configuredMembers = configuredMembers;
    this.options = options;
    this.listener = listener;
  }

  BackendSwitchResult run() throws BackendSwitchException {
    try {
      listener.onStep(Step.CHECKING);
      GroupBackendSwitchStatus group = awaitLeaderOrSeal();
      Optional<LogSeal> unfinished = group.unfinishedSeal();
      if (unfinished.isPresent() && options.isSatisfiedBy(unfinished.get().successor())) {
        return new BackendSwitchResult(
            options.isDryRun()
                ? BackendSwitchResult.Outcome.ALREADY_ACTIVE
                : BackendSwitchResult.Outcome.SWITCHED,
            Optional.empty(),
            monitor(unfinished.get()));
      }
      if (unfinished.isEmpty()
          && group
              .leader()
              .filter(leader -> options.isSatisfiedBy(leader.status().backend()))
              .isPresent()) {
        return new BackendSwitchResult(
            BackendSwitchResult.Outcome.ALREADY_ACTIVE, Optional.empty(), List.of());
      }
      return startSwitch(group);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackendSwitchException(outcome, List.of("the calling thread was interrupted"));
    }
  }

  /** Fetches the group's status, and waits for an election to finish if one may be in progress. */
  private GroupBackendSwitchStatus awaitLeaderOrSeal() throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      GroupBackendSwitchStatus group = sender.discover();
      if (group.leader().isPresent()
          || group.unfinishedSeal().isPresent()
          || group.failures().keySet().stream().anyMatch(group::wasRejectedBy)
          || sender.hasTimedOut(startNanos)) {
        return group;
      }
      BackendSwitchRequestSender.backOff();
    }
  }

  private BackendSwitchResult startSwitch(GroupBackendSwitchStatus group)
      throws BackendSwitchException, InterruptedException {
    var planner = new BackendSwitchPlanner(sender, options, group, configuredMembers);
    if (!options.isDryRun()) {
      planner.validateIfQuick();
      listener.onStep(Step.SNAPSHOTTING);
      planner.takeSnapshots();
    }
    listener.onStep(Step.VALIDATING);
    LogSeal seal = planner.validate();
    BackendSwitchPlan plan = planner.plan();
    if (options.isDryRun()) {
      return new BackendSwitchResult(
          BackendSwitchResult.Outcome.CHECKED, Optional.of(plan), List.of());
    }
    long checkedNanos = System.nanoTime();
    if (!listener.confirm(plan)) {
      throw BackendSwitchException.notStarted("the switch was not confirmed");
    }
    if (System.nanoTime() - checkedNanos > RECHECK_AFTER_NANOS) {
      seal = recheck(seal);
    }
    listener.onStep(Step.SEALING);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return new BackendSwitchResult(
        BackendSwitchResult.Outcome.SWITCHED, Optional.of(plan), monitor(commit(seal, group)));
  }

  private LogSeal recheck(LogSeal seal) throws BackendSwitchException, InterruptedException {
    LogSeal current =
        new BackendSwitchPlanner(sender, options, awaitLeaderOrSeal(), configuredMembers)
            .validate();
    if (current.generation() != seal.generation() || !current.members().equals(seal.members())) {
      throw BackendSwitchException.notStarted(
          "the group's members or backend changed after the switch was validated. Try again");
    }
    return current;
  }

  /**
   * Sends the same seal to each successive leader until it is committed.
   *
   * @return the committed seal, which may come from a concurrent request for the same backend
   */
  private LogSeal commit(LogSeal seal, GroupBackendSwitchStatus initial)
      throws BackendSwitchException, InterruptedException {
    long startNanos = System.nanoTime();
    GroupBackendSwitchStatus group = initial;
    while (true) {
      Throwable failure = propose(seal, group);
      if (failure == null) {
        return seal;
      }
      BackendSwitchRequestSender.backOff();
      group = sender.poll();
      LogSeal latest = group.latestSeal().orElse(null);
      if (latest != null && latest.generation() >= seal.generation()) {
        if (latest.id().equals(seal.id()) || options.isSatisfiedBy(latest.successor())) {
          return latest;
        }
        // A log can be sealed only once, so concurrent switch requests cannot both succeed.
        throw new BackendSwitchException(
            latest.generation() == seal.generation() ? Outcome.NOT_STARTED : outcome,
            List.of("another request has switched the group to " + latest.successor().name()));
      }
      boolean rejected = AdminRequest.isRefusal(failure) && outcome == Outcome.NOT_STARTED;
      if (rejected || sender.hasTimedOut(startNanos)) {
        throw new BackendSwitchException(outcome, List.of(String.valueOf(failure.getMessage())));
      }
    }
  }

  private @Nullable Throwable propose(LogSeal seal, GroupBackendSwitchStatus group)
      throws InterruptedException {
    Optional<NodeId> leader = group.leader().map(replica -> replica.report().node());
    if (leader.isEmpty()) {
      return new NotLeader(BackendSwitchPlanner.NO_LEADER, null);
    }
    Outcome previous = outcome;
    outcome = Outcome.UNKNOWN;
    Throwable failure = sender.seal(leader.get(), seal);
    // Only these errors guarantee that the seal was rejected. For example, an unavailable replica
    // may also mean that the response was lost.
    if (AdminRequest.isRefusal(failure) || failure instanceof NotLeader) {
      outcome = previous;
    }
    return failure;
  }

  private List<String> monitor(LogSeal seal) throws BackendSwitchException, InterruptedException {
    outcome = Outcome.IN_PROGRESS;
    listener.onStep(Step.SWITCHING);
    return new BackendSwitchMonitor(sender, listener, seal).awaitCompletion();
  }
}
