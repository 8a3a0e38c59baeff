// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.LeaderLookup;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.group.Part;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Requests a membership change and tracks it until it completes. */
final class MembershipChangeRunner {
  private static final long POLL_MILLIS = 100;
  private static final long PRINT_INTERVAL_NANOS = 1_000_000_000;

  private final QuorateClient client;
  private final MemberChange change;
  private final Duration timeout;
  private final PrintWriter out;
  private final PrintWriter err;
  private boolean submitted;
  private boolean indeterminate;
  private long previousChangeSlot;
  private String printed = "";
  private long nextPrintNanos = System.nanoTime();
  private @Nullable String rejection;
  private long lastSlotAtFirstRejection;

  MembershipChangeRunner(
      QuorateClient client,
      MemberChange change,
      Duration timeout,
      PrintWriter out,
      PrintWriter err) {
    this.client = client;
    this.change = change;
    this.timeout = timeout;
    this.out = out;
    this.err = err;
  }

  /** Prints the result of a dry run. Fails the command if the change would be rejected. */
  int dryRun(boolean forced) throws InterruptedException {
    LeaderMembershipView view = LeaderMembershipView.of(client, timeout);
    if (view.hasDynamicMembership()) {
      throw CommandException.failed(
          "the change would be refused: with the s3 backend, replicas "
              + view.describeLastChange().replaceFirst("members ", ""));
    }
    Configuration now = view.configuration();
    requireFreeAddress(view);
    String rejection = MembershipChangeRules.rejectionReason(now, change, forced, view::canServe);
    if (rejection != null) {
      throw CommandException.failed("the change would be refused: " + rejection);
    }
    Configuration firstStep = MembershipChangeRules.firstStep(now, change);
    Configuration end = MembershipChangeRules.steps(firstStep).getLast();
    out.println("current members: " + now);
    if (!firstStep.equals(now)) {
      out.println("members after the first step: " + firstStep);
    }
    if (!end.equals(firstStep)) {
      out.println("final members: " + end);
    }
    if (change instanceof MemberChange.Move move) {
      out.println(
          "the address of %s would change to %s (currently %s)"
              .formatted(move.node(), move.address(), view.addresses().get(move.node())));
    }
    out.println("nothing was changed");
    return 0;
  }

  /**
   * Checks for address conflicts. The leader cannot check this itself, because the addresses of the
   * initial members are not in the log.
   */
  private void requireFreeAddress(LeaderMembershipView view) {
    List<Member> members =
        view.members().stream()
            .map(member -> new Member(member.node(), member.part(), view.address(member)))
            .toList();
    String conflict = MembershipChangeRules.addressConflict(members, change);
    if (conflict != null) {
      throw CommandException.failed(conflict);
    }
  }

  /** Requests the change and waits until it completes or makes no progress within the timeout. */
  int run(boolean forced, boolean json) throws InterruptedException {
    request(forced, json);
    LeaderMembershipView view = follow(json);
    Member member = view.configuration().member(change.node());
    if (isSilent(view) && member != null) {
      err.println(
          "warning: %s does not answer the leader. Check that it is running at %s"
              .formatted(change.node(), view.address(member)));
    }
    return printResult(view, json);
  }

  /** Repeats the request until a leader accepts it. */
  private void request(boolean forced, boolean json) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (; System.nanoTime() - startNanos < timeout.toNanos(); Thread.sleep(POLL_MILLIS)) {
      LeaderMembershipView view = poll();
      if (view != null) {
        requireFreeAddress(view);
        previousChangeSlot = Math.max(previousChangeSlot, view.view().slot());
        submitted = submit(view, forced);
        if (submitted) {
          return;
        }
        printProgress(view.leader() + " (leader) has not accepted the request yet", json);
      }
    }
    throw notAccepted();
  }

  /** Returns the first view in which the change is complete. A new member gets time to answer. */
  private LeaderMembershipView follow(boolean json) throws InterruptedException {
    long progressNanos = System.nanoTime();
    LeaderMembershipView earlier = null;
    while (true) {
      LeaderMembershipView view = poll();
      if (view != null && earlier != null && hasProgressed(view, earlier)) {
        progressNanos = System.nanoTime();
      }
      boolean overdue = System.nanoTime() - progressNanos >= timeout.toNanos();
      if (view != null && isDone(view) && (overdue || !isSilent(view))) {
        return view;
      }
      if (view != null && earlier != null && isCancelled(view, earlier)) {
        throw CommandException.failed(
            "the change was cancelled, because " + change.node() + " was removed from the group");
      }
      if (overdue) {
        throw noProgress(view);
      }
      if (view != null && view.configuration().has(change.node())) {
        printProgress(describeProgress(view), json);
      }
      earlier = view == null ? earlier : view;
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void printProgress(String state, boolean json) {
    if (!json && !state.equals(printed) && System.nanoTime() - nextPrintNanos >= 0) {
      printed = state;
      nextPrintNanos = System.nanoTime() + PRINT_INTERVAL_NANOS;
      err.println(state);
    }
  }

  /** Returns the leader's view, or null if there is none at the moment. */
  private @Nullable LeaderMembershipView poll() {
    try {
      return LeaderMembershipView.tryFetch(client, timeout);
    } catch (CompletionException e) {
      // A failed query reveals nothing about a change that has been requested.
      Throwable cause = ErrorHandler.unwrap(e);
      if (submitted || indeterminate || cause instanceof NotLeader || cause instanceof Overloaded) {
        return null;
      }
      throw CommandException.failed(cause.getMessage() + "; nothing was changed");
    }
  }

  /** Returns true if an added member does not answer the leader. */
  private boolean isSilent(LeaderMembershipView view) {
    return change instanceof MemberChange.Add && !view.isAlive(change.node());
  }

  /** A restore counts as progress, because the replica is suspended if it hangs. */
  private boolean hasProgressed(LeaderMembershipView view, LeaderMembershipView earlier) {
    NodeId node = change.node();
    return view.view().slot() > earlier.view().slot()
        || view.hasAdvanced(node, earlier)
        || (view.isAlive(node) && view.servingState(node) == ServingState.RESTORING);
  }

  private boolean isCancelled(LeaderMembershipView view, LeaderMembershipView earlier) {
    return !(change instanceof MemberChange.Remove)
        && view.view().slot() > earlier.view().slot()
        && earlier.configuration().has(change.node())
        && !view.configuration().has(change.node());
  }

  private CommandException noProgress(@Nullable LeaderMembershipView view) {
    Member member = view == null ? null : view.configuration().member(change.node());
    String state = view == null ? "no leader is reachable" : describeProgress(view);
    String outlook =
        member != null && member.part() == Part.JOINING
            ? "The voters are unchanged. The group completes the change if %s catches up, which 'quorate admin members' shows. To cancel it, run 'quorate admin remove %s'"
                .formatted(change.node(), change.node())
            : "The change may still complete. Run 'quorate admin members' to check";
    return CommandException.failed(
        "no progress for " + FormatUtils.formatDuration(timeout) + ": " + state + ". " + outlook);
  }

  private CommandException notAccepted() {
    if (indeterminate) {
      return CommandException.failed(
          "no leader confirmed the request within "
              + FormatUtils.formatDuration(timeout)
              + ", so the change may still happen. Run 'quorate admin members' to check");
    }
    if (rejection != null) {
      return CommandException.failed(rejection);
    }
    GroupStatus status = LeaderLookup.status(client, timeout);
    ReplicaReport leader =
        status
            .leader()
            .orElseThrow(() -> CommandException.failed(LeaderLookup.noLeaderMessage(status)));
    return CommandException.failed(
        leader.node()
            + " did not accept the request within "
            + FormatUtils.formatDuration(timeout)
            + "; nothing was changed");
  }

  /**
   * Sends the request and returns true if it was accepted. Returns false if it should be retried
   * because the leader changed or is busy, or because the outcome is unknown. If an earlier attempt
   * had an unknown outcome, a rejection also returns true, because that attempt may already have
   * started the change.
   */
  private boolean submit(LeaderMembershipView view, boolean forced) {
    Configuration from = view.configuration();
    try {
      client.changeMembers(view.leader(), new ChangeRequest(change, from, forced)).join();
      return true;
    } catch (CompletionException e) {
      Throwable cause = ErrorHandler.unwrap(e);
      if (cause instanceof Indeterminate) {
        indeterminate = true;
        return false;
      }
      if (cause instanceof NotLeader || cause instanceof Overloaded) {
        return false;
      }
      if (indeterminate) {
        return true;
      }
      // The view has only the changes that the leader has applied, but the leader compares it with
      // its log. A rejection is therefore final only if the leader had applied that log.
      if (rejection == null) {
        // The report in the view can be older than that log.
        ReplicaReport report =
            client
                .report(view.leader(), GroupConnectionOptions.statusTimeout(timeout))
                .exceptionally(failure -> view.report())
                .join();
        lastSlotAtFirstRejection = report.protocol().lastSlot();
      }
      rejection = String.valueOf(cause.getMessage());
      if (view.report().appliedSlot() < lastSlotAtFirstRejection) {
        return false;
      }
      throw CommandException.failed(rejection);
    }
  }

  private boolean isDone(LeaderMembershipView view) {
    Configuration now = view.configuration();
    Member member = now.member(change.node());
    // A new leader that has not applied the previous change can list the wanted members too.
    if (now.isJoint() || view.report().appliedSlot() < previousChangeSlot) {
      return false;
    }
    return switch (change) {
      case MemberChange.Add add ->
          member != null && member.part() == (add.learner() ? Part.LEARNER : Part.VOTER);
      case MemberChange.Replace replace ->
          member != null && member.part() == Part.VOTER && !now.has(replace.gone());
      case MemberChange.Remove remove -> member == null;
      case MemberChange.Move move -> member != null && member.isAt(move.address());
    };
  }

  private String describeProgress(LeaderMembershipView view) {
    NodeId node = change.node();
    Member member = view.configuration().member(node);
    if (member == null) {
      return node + " is not in the group";
    }
    boolean isNoun = member.part() == Part.VOTER || member.part() == Part.LEARNER;
    String what = node + (isNoun ? " is a " : " is ") + member.part().word();
    if (member.part() != Part.JOINING && member.part() != Part.LEARNER) {
      return what;
    }
    return view.isAlive(node)
        ? what + ", " + view.describeCatchUp(node)
        : what
            + ", but does not respond at "
            + view.address(member)
            + ". Start it with 'quorate serve --join', or check that address. The leader's log has"
            + " the reason, such as a certificate that lacks the host";
  }

  private int printResult(LeaderMembershipView view, boolean json) {
    if (json) {
      ObjectNode object = Json.object();
      object.put("members", view.configuration().toString());
      object.put("since_slot", view.view().slot());
      out.println(object);
    } else {
      out.println("the members are now " + view.configuration() + resultNote());
    }
    return 0;
  }

  private String resultNote() {
    return switch (change) {
      case MemberChange.Remove remove ->
          "; " + remove.node() + " will shut down, and its data directory is no longer needed";
      case MemberChange.Replace replace ->
          "; " + replace.gone() + " will shut down if it is still running";
      case MemberChange.Add add -> "";
      case MemberChange.Move move -> "; " + move.node() + " now has the address " + move.address();
    };
  }
}
