// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.rule.Rule;
import io.quorate.sim.trace.TraceLine;

/** Explains each trace event in one sentence, for readers who are new to the protocol. */
final class EventDescriptions {
  private static final String HEARTBEAT = "{at} sends {peer} a heartbeat with its commit index.";
  private static final String READ_INDEX_REQUEST =
      "{at} asks the leader {peer} which index a linearizable read must wait for.";
  private static final String READ_INDEX_RESPONSE =
      "{at} sends {peer} the index that the read must wait for.";

  private EventDescriptions() {}

  static String describe(String protocol, TraceLine line) {
    String what = line.what().toString();
    return switch (line.kind()) {
      case SEND -> describeMessage(protocol, what);
      case DELIVER -> "Delivered: " + swapPlaceholders(describeMessage(protocol, what));
      case DROP -> "This message to {peer} is lost.";
      case PERSIST ->
          what.startsWith("commit marker")
              ? "{at} records its commit index for the next restart, without waiting for a sync."
              : "{at} has synced this write to disk, so it survives a crash.";
      case COMMIT ->
          protocol.equals("s3")
              ? "This entry is stored in the bucket, so it is committed: no later leader can"
                  + " undo it."
              : "{at} knows that a majority has this entry on disk, so it is committed.";
      case ROLE -> describeRoleChange(what);
      case SNAPSHOT ->
          what.startsWith("installs")
              ? "{at} replaces its state with the snapshot that it received."
              : "{at} saves a snapshot of its state.";
      case LIFE -> describeLifecycle(what);
      case FAULT -> "The scenario injects this fault.";
      case CALL -> "{at} sends this request and waits for the response.";
      case REPLY -> "{at} receives the response.";
      case NOTE -> describeNote(what);
      case IGNORED -> "{at} ignores this message.";
      case VIOLATION -> "A safety property is violated.";
      case STORE -> describeStoreEvent(line, what);
      case EFFECT -> "The group calls an external service.";
    };
  }

  /** Swaps the sender and receiver placeholders, to reuse a send description for the delivery. */
  private static String swapPlaceholders(String meaning) {
    return meaning.replace("{at}", "{}").replace("{peer}", "{at}").replace("{}", "{peer}");
  }

  private static String describeNote(String what) {
    if (what.contains("not counted until")) {
      return "A majority has this entry, but it is from an older term, so {at} cannot commit it"
          + " yet.";
    }
    if (what.contains("no vote:") || what.contains("no promise:")) {
      return "{at} rejects the candidate, which needs a quorum to become leader.";
    }
    if (what.contains("no takeover:")) {
      return "{at} does not take over, because the leader is still writing to the bucket.";
    }
    if (what.contains("are overwritten by")) {
      return "{at} overwrites entries that were never committed.";
    }
    if (what.contains("log mismatch")) {
      return "The logs differ here, so {at} looks for the last entry that both have.";
    }
    if (what.contains("waiting for the primary")) {
      return "{at} has not heard from the leader, and tries to replace it.";
    }
    if (what.contains("steps down") || what.contains("resigns")) {
      return "{at} can no longer commit entries, so it steps down.";
    }
    if (what.contains("is fenced at")) {
      return "{at} has found a fence marker, which ends its epoch. Its later entries are not"
          + " committed.";
    }
    if (what.contains(Rule.SEAL.heading())) {
      return "{at} fences the old epoch in the bucket, so the old leader cannot append to it.";
    }
    if (what.contains("snapshot")) {
      return "A snapshot replaces a prefix of the log, which can then be deleted.";
    }
    return "{at} applies a rule of its protocol.";
  }

  private static String describeLifecycle(String what) {
    if (what.startsWith("starts")) {
      return "{at} starts and recovers its state from disk.";
    }
    if (what.startsWith("crashes")) {
      return "{at} crashes. Only data that has reached its disk survives.";
    }
    if (what.startsWith("pauses")) {
      return "{at} is paused, as in a long garbage collection.";
    }
    if (what.startsWith("resumes")) {
      return "{at} resumes, unaware that it was paused.";
    }
    return "{at} now uses this membership configuration.";
  }

  private static String describeRoleChange(String what) {
    if (what.startsWith("LEADER")) {
      return "{at} becomes the leader: only it can order commands in this epoch.";
    }
    if (what.startsWith("CANDIDATE of") || what.startsWith("VIEW CHANGE of")) {
      return "{at} knows the new leader and waits for its log.";
    }
    if (what.startsWith("CANDIDATE") || what.startsWith("VIEW CHANGE")) {
      return "{at} has no leader and starts an election.";
    }
    if (what.startsWith("FOLLOWER of")) {
      return "{at} follows this leader.";
    }
    return "{at} waits for a leader.";
  }

  private static String describeStoreEvent(TraceLine line, String what) {
    if (line.at().equals("store")) {
      if (what.contains(", response to ")) {
        return "The bucket's response is lost, so {peer} does not know whether the request"
            + " succeeded.";
      }
      if (what.endsWith("412")) {
        return "The precondition failed, so the bucket rejects the write from {peer}.";
      }
      return "The bucket executes the request from {peer}.";
    }
    if (line.peer() != null) {
      return what.contains("-> unclear")
          ? "{at} does not know whether the bucket executed the request."
          : "{at} receives the bucket's response.";
    }
    if (what.contains(" create ")) {
      return "{at} creates this object, on the condition that the key does not exist yet.";
    }
    if (what.contains(" replace ")) {
      return "{at} replaces this object, on the condition that it has not changed.";
    }
    return "{at} sends a request to the bucket.";
  }

  static String describeMessage(String protocol, String what) {
    int end = 0;
    while (end < what.length() && Character.isLetterOrDigit(what.charAt(end))) {
      end++;
    }
    String name = what.substring(0, end);
    return switch (protocol) {
      case "raft" -> describeRaftMessage(name);
      case "vsr" -> describeVsrMessage(name);
      case "paxos" -> describePaxosMessage(name);
      default -> describeS3Message(name);
    };
  }

  private static String describeRaftMessage(String name) {
    return switch (name) {
      case "PreVote" ->
          "{at} asks whether {peer} would vote for it. This pre-vote avoids disrupting the group"
              + " with an election that it cannot win.";
      case "PreVoteReply" -> "{at} reports whether it would vote for {peer}.";
      case "RequestVote" ->
          "{at} requests a vote from {peer}, and includes its last log index and term.";
      case "VoteReply" ->
          "{at} replies to {peer}. It votes once per term, and only for a log at least as up to"
              + " date as its own.";
      case "AppendEntries" -> "{at} sends {peer} entries to append to its log.";
      case "Heartbeat" -> HEARTBEAT;
      case "AppendOk" -> "{at} acknowledges to {peer} the entries that it has synced to disk.";
      case "AppendReject" ->
          "{at} lacks the preceding entry, and asks {peer} to retry from an earlier index.";
      case "StaleTerm" -> "{at} notifies {peer} of a higher term, so {peer} must step down.";
      case "InstallSnapshot" ->
          "{at} sends {peer} a snapshot, because the entries that {peer} needs were compacted.";
      case "SnapshotAck" -> "{at} reports to {peer} how much of the snapshot it has received.";
      case "TimeoutNow" -> "{at} transfers leadership: {peer} may start an election immediately.";
      case "ReadIndex" -> READ_INDEX_REQUEST;
      case "ReadIndexReply" -> READ_INDEX_RESPONSE;
      case "RepairQuery" ->
          "{at} has a corrupt log, and asks {peer} up to which index the log must be"
              + " repaired.";
      case "RepairGoal" ->
          "{at} reports up to which index {peer} must repair its log before it may vote again.";
      case "FetchEntries" -> "{at} has lost entries from its disk and requests them from {peer}.";
      case "FetchReply" -> "{at} sends {peer} the requested entries, omitting any that {at} lacks.";
      case "SnapshotWanted" ->
          "{at} asks {peer} for a snapshot, because it cannot repair its lost entries.";
      case "TermQuery" ->
          "{at} has lost its stored term and vote, and asks {peer} for the current term.";
      case "TermReply" -> "{at} sends {peer} its current term.";
      default -> "";
    };
  }

  private static String describeVsrMessage(String name) {
    return switch (name) {
      case "StartViewChange" ->
          "{at} suspects that the primary has failed, and proposes a view change to {peer}.";
      case "DoViewChange" ->
          "{at} sends its log to the next primary, {peer}, which picks the most recent log from a"
              + " majority.";
      case "StartView" -> "{at} is the primary of the new view, and sends {peer} the chosen log.";
      case "RequestStartView" -> "{at} asks {peer} for the log of the current view.";
      case "Prepare" -> "{at} sends {peer} the next entry of the log.";
      case "PrepareOk" -> "{at} acknowledges to {peer} the entries that it has synced to disk.";
      case "Commit" -> HEARTBEAT;
      case "CommitOk" ->
          "{at} responds to the heartbeat of the primary, {peer}, and reports its progress.";
      case "GetState" -> "{at} lacks entries, and asks {peer} for them.";
      case "NewState" -> "{at} sends {peer} the missing entries.";
      case "StateChunk" ->
          "{at} sends {peer} a snapshot, because the entries that {peer} needs were compacted.";
      case "StateAck" -> "{at} reports to {peer} how much of the snapshot it has received.";
      case "ReadIndex" -> READ_INDEX_REQUEST;
      case "ReadIndexReply" -> READ_INDEX_RESPONSE;
      case "Recovery" -> "{at} has lost its disk, and asks {peer} for the current view and log.";
      case "RecoveryResponse" ->
          "{at} sends {peer} the state that {peer} needs to rejoin the group.";
      case "Members" -> "{at} sends {peer} the group's membership.";
      case "GetMembers" -> "{at} asks {peer} for the group's membership.";
      default -> "";
    };
  }

  private static String describePaxosMessage(String name) {
    return switch (name) {
      case "Prepare" ->
          "{at} asks {peer} to promise to reject lower ballots, and to report the values it has"
              + " accepted.";
      case "Promise" ->
          "{at} promises {peer} to reject lower ballots, and reports its accepted values, which may"
              + " have been chosen.";
      case "Nack" ->
          "{at} rejects {peer}, because it has promised a higher ballot or still has a leader.";
      case "Accept" -> "{at} asks {peer} to accept entries in its ballot.";
      case "Accepted" ->
          "{at} confirms to {peer} that it has accepted the entries and synced them to disk.";
      case "Heartbeat" -> HEARTBEAT;
      case "Fetch" -> "{at} is missing entries and requests them from {peer}.";
      case "FetchResponse" -> "{at} sends its accepted entries to {peer}.";
      case "SnapshotChunk" ->
          "{at} sends {peer} a snapshot, because the entries that {peer} needs were compacted.";
      case "SnapshotAck" -> "{at} reports to {peer} how much of the snapshot it has received.";
      case "SnapshotWanted" ->
          "{at} asks {peer} for a snapshot, because it cannot repair a damaged entry.";
      case "TakeOver" -> "{at} transfers leadership: {peer} may start a new ballot immediately.";
      case "ReadIndex" -> READ_INDEX_REQUEST;
      case "ReadIndexReply" -> READ_INDEX_RESPONSE;
      case "RepairRequest" ->
          "{at} asks {peer} for intact copies of entries that are corrupt on {at}.";
      case "RepairResponse" ->
          "{at} sends {peer} the requested entries, omitting any that {at} lacks.";
      case "RecoveryRequest" ->
          "{at} has lost its stored promises, and asks {peer} for the highest ballot.";
      case "RecoveryResponse" -> "{at} sends {peer} the highest ballot that it has seen.";
      default -> "";
    };
  }

  private static String describeS3Message(String name) {
    return switch (name) {
      case "Push" ->
          "{at} forwards new entries to {peer}, so that {peer} does not have to read them from the"
              + " bucket.";
      case "Heartbeat" -> HEARTBEAT;
      case "PushCredit" -> "{at} acknowledges the leader {peer} and reports its progress.";
      case "ReadIndex" -> READ_INDEX_REQUEST;
      case "ReadIndexReply" -> READ_INDEX_RESPONSE;
      case "HandOver" -> "{at} steps down and transfers leadership to {peer}.";
      case "Ping" -> "{at} checks whether {peer} is alive.";
      case "Pong" -> "{at} confirms to {peer} that it is alive.";
      default -> "";
    };
  }
}
