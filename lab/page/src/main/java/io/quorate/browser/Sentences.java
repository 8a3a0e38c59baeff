// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.trace.TraceLine;

/** Says in one sentence what an event means, to people who do not know the protocol. */
final class Sentences {
  private static final String SIGN_OF_LIFE =
      "{at} tells {peer} that it still leads, and how far the log is committed.";
  private static final String READ_QUESTION =
      "{at} asks the leader {peer} up to where a fresh read must see.";
  private static final String READ_ANSWER = "{at} tells {peer} up to where its read must see.";

  private Sentences() {}

  static String of(String protocol, TraceLine line) {
    String what = line.what().toString();
    return switch (line.kind()) {
      case SEND -> message(protocol, what);
      case DELIVER -> "This arrives: " + swapped(message(protocol, what));
      case DROP -> "This never reaches {peer}.";
      case PERSIST ->
          what.startsWith("notes")
              ? "{at} notes this for its next start; nothing waits for it."
              : "{at} has synced this to its disk: it survives a crash.";
      case COMMIT ->
          protocol.equals("s3")
              ? "The bucket has this entry, so it is committed: no later leader can undo it."
              : "{at} knows that a majority has this entry on disk: it is committed for good.";
      case ROLE -> role(what);
      case SNAPSHOT -> "A snapshot stands for the beginning of the log, which can then go.";
      case LIFE -> life(what);
      case FAULT -> "The script does this to the group.";
      case CALL -> "{at} asks for this, and waits.";
      case REPLY -> "{at} has its answer.";
      case NOTE -> note(what);
      case IGNORED -> "This message changes nothing at {at}.";
      case VIOLATION -> "A promise is broken.";
      case STORE -> store(line, what);
      case EFFECT -> "Something outside of the group is asked for.";
    };
  }

  /** What its sender meant, told where it arrives. */
  private static String swapped(String meaning) {
    return meaning.replace("{at}", "{}").replace("{peer}", "{at}").replace("{}", "{peer}");
  }

  private static String note(String what) {
    if (what.contains("not counted until")) {
      return "A majority has this entry, but it is of an older term: {at} may not count it yet.";
    }
    if (what.contains("no vote:") || what.contains("no promise:")) {
      return "{at} refuses. Whoever is refused by too many does not lead.";
    }
    if (what.contains("no take-over:")) {
      return "{at} leaves the leader alone: whoever still writes to the bucket is alive.";
    }
    if (what.contains("give way")) {
      return "{at} overwrites entries that were never committed.";
    }
    if (what.contains("disagrees")) {
      return "The logs differ here, so {at} looks for the last entry that both have.";
    }
    if (what.contains("heard no primary") || what.contains("heard no leader")) {
      return "{at} misses the leader, and wants another one to lead.";
    }
    if (what.contains("steps down") || what.contains("resigns")) {
      return "{at} can commit nothing any more, and stops leading.";
    }
    if (what.contains("is sealed at")) {
      return "{at} has found the seal: its epoch is over, and nothing from there on counts.";
    }
    if (what.contains("Seal before taking over")) {
      return "{at} closes the old epoch in the bucket: its leader can write nothing more there.";
    }
    if (what.contains("snapshot")) {
      return "A snapshot stands for the beginning of the log, which can then go.";
    }
    return "{at} applies a rule of its protocol.";
  }

  private static String life(String what) {
    if (what.startsWith("starts")) {
      return "{at} starts with what its disk holds.";
    }
    if (what.startsWith("crashes")) {
      return "{at} loses its power: only what was synced is left.";
    }
    if (what.startsWith("freezes")) {
      return "{at} stands still, and does not know it.";
    }
    if (what.startsWith("thaws")) {
      return "{at} goes on as if no time had passed.";
    }
    return "{at} goes on with these members.";
  }

  private static String role(String what) {
    if (what.startsWith("LEADER")) {
      return "{at} leads from now on: it alone orders commands in this epoch.";
    }
    if (what.startsWith("CANDIDATE of") || what.startsWith("VIEW CHANGE of")) {
      return "{at} has heard who leads now, and waits for the log that holds.";
    }
    if (what.startsWith("CANDIDATE") || what.startsWith("VIEW CHANGE")) {
      return "{at} sees no leader, and takes steps to have another one.";
    }
    if (what.startsWith("FOLLOWER of")) {
      return "{at} follows this leader.";
    }
    return "{at} does not lead, and waits for a leader.";
  }

  private static String store(TraceLine line, String what) {
    if (line.at().equals("store")) {
      if (what.endsWith("does not hear")) {
        return "The bucket answers, and the answer is lost: {peer} does not know what was done.";
      }
      if (what.endsWith("412")) {
        return "Something is there already, so the bucket changes nothing and says so to {peer}.";
      }
      return "The bucket does what {peer} asked for.";
    }
    if (line.peer() != null) {
      return what.contains("-> unclear")
          ? "{at} does not learn whether the bucket did it."
          : "The answer of the bucket reaches {at}.";
    }
    if (what.contains(" create ")) {
      return "{at} writes this to the bucket, but only if nobody has written there before.";
    }
    if (what.contains(" replace ")) {
      return "{at} replaces this in the bucket, but only if nobody else has changed it.";
    }
    return "{at} asks the bucket.";
  }

  static String message(String protocol, String what) {
    int end = 0;
    while (end < what.length() && Character.isLetterOrDigit(what.charAt(end))) {
      end++;
    }
    String name = what.substring(0, end);
    return switch (protocol) {
      case "raft" -> raft(name);
      case "vsr" -> vsr(name);
      case "paxos" -> paxos(name);
      default -> s3(name);
    };
  }

  private static String raft(String name) {
    return switch (name) {
      case "PreVote" ->
          "{at} asks {peer} whether it would get a vote, before it disturbs anybody with a new"
              + " term.";
      case "PreVoteReply" -> "{at} tells {peer} whether it would vote for it.";
      case "RequestVote" -> "{at} asks {peer} for its vote, and shows how far its log reaches.";
      case "VoteReply" ->
          "{at} answers {peer}: it votes once a term, and only for a log as complete as its own.";
      case "Append" -> "{at} sends {peer} entries to write behind those that both have.";
      case "Heartbeat" -> SIGN_OF_LIFE;
      case "AppendOk" -> "{at} tells {peer} up to where it has the log on disk.";
      case "AppendReject" -> "{at} lacks what comes before, and tells {peer} where to try again.";
      case "StaleTerm" -> "{at} tells {peer} that there is a later term: it leads no more.";
      case "SnapshotChunk" -> "{at} sends {peer} a snapshot, since the old entries are gone.";
      case "SnapshotAck" -> "{at} tells {peer} how much of the snapshot it has.";
      case "TimeoutNow" -> "{at} hands over to {peer}: it may stand for election at once.";
      case "ReadIndex" -> READ_QUESTION;
      case "ReadIndexReply" -> READ_ANSWER;
      case "RepairQuery" -> "{at} has a damaged log, and asks {peer} how long it must become.";
      case "RepairGoal" -> "{at} tells {peer} up to where it must have the log before it may vote.";
      case "FetchEntries" -> "{at} asks {peer} for entries that its disk has lost.";
      case "FetchReply" ->
          "{at} gives {peer} the entries that it asked for, as far as it has them.";
      case "SnapshotWanted" -> "{at} asks {peer} for a snapshot in place of lost entries.";
      case "TermQuery" -> "{at} has forgotten what it promised, and asks {peer} for its term.";
      case "TermReply" -> "{at} tells {peer} its term.";
      default -> "";
    };
  }

  private static String vsr(String name) {
    return switch (name) {
      case "StartViewChange" ->
          "{at} tells {peer} that the primary seems gone, and that the next in turn should lead.";
      case "DoViewChange" ->
          "{at} gives its log to {peer}, the primary to be, which takes the best of a majority.";
      case "StartView" -> "{at} leads the new view, and tells {peer} which log holds.";
      case "RequestStartView" -> "{at} asks {peer} which log holds in this view.";
      case "Prepare" -> "{at} sends {peer} the next entry of the log.";
      case "PrepareOk" -> "{at} tells {peer} up to where it has the log on disk.";
      case "Commit" -> SIGN_OF_LIFE;
      case "CommitOk" -> "{at} tells the primary {peer} that it follows, and how far it is.";
      case "GetPrepares" -> "{at} lacks entries, and asks {peer} for them.";
      case "Prepares" -> "{at} gives {peer} the entries that it lacks.";
      case "StateChunk" -> "{at} sends {peer} a snapshot, since the old entries are gone.";
      case "StateAck" -> "{at} tells {peer} how much of the snapshot it has.";
      case "ReadIndex" -> READ_QUESTION;
      case "ReadIndexReply" -> READ_ANSWER;
      case "Recovery" -> "{at} has lost its disk, and asks {peer} what it may have promised.";
      case "RecoveryResponse" -> "{at} tells {peer} what it needs to take part again.";
      case "Members" -> "{at} tells {peer} who belongs to the group.";
      case "GetMembers" -> "{at} asks {peer} who belongs to the group.";
      default -> "";
    };
  }

  private static String paxos(String name) {
    return switch (name) {
      case "Prepare" ->
          "{at} asks {peer} for a promise: accept nothing in earlier ballots, and tell what you"
              + " have accepted.";
      case "Promise" ->
          "{at} promises {peer} its ballot, and tells what it has accepted: that may be decided.";
      case "Outbid" -> "{at} refuses {peer}: it has promised a higher ballot, or hears a leader.";
      case "Accept" -> "{at} asks {peer} to accept entries in its ballot.";
      case "Accepted" -> "{at} tells {peer} what it has accepted, on its disk.";
      case "Alive" -> SIGN_OF_LIFE;
      case "Fetch" -> "{at} asks {peer} for entries that it lacks.";
      case "Fetched" -> "{at} gives {peer} entries that it has accepted.";
      case "SnapshotChunk" -> "{at} sends {peer} a snapshot, since the old entries are gone.";
      case "SnapshotAck" -> "{at} tells {peer} how much of the snapshot it has.";
      case "SnapshotWanted" -> "{at} asks {peer} for a snapshot in place of a damaged entry.";
      case "TakeOver" -> "{at} hands over to {peer}: it may ask for a ballot at once.";
      case "ReadIndex" -> READ_QUESTION;
      case "ReadIndexReply" -> READ_ANSWER;
      case "Mend" -> "{at} asks {peer} for entries that its disk has damaged.";
      case "Mended" -> "{at} gives {peer} the entries that it asked for, as far as it has them.";
      case "Recall" -> "{at} has forgotten what it promised, and asks {peer} what it knows.";
      case "Recollection" -> "{at} tells {peer} the highest ballot that it knows.";
      default -> "";
    };
  }

  private static String s3(String name) {
    return switch (name) {
      case "Push" ->
          "{at} gives {peer} what it has written to the bucket, to spare it the reading.";
      case "Heartbeat" -> SIGN_OF_LIFE;
      case "PushCredit" -> "{at} tells the leader {peer} that it follows, and how far it is.";
      case "ReadIndex" -> READ_QUESTION;
      case "ReadIndexReply" -> READ_ANSWER;
      case "HandOver" -> "{at} stops to lead, and lets {peer} take over.";
      case "Ping" -> "{at} asks {peer} whether it is there.";
      case "Pong" -> "{at} tells {peer} that it is there.";
      default -> "";
    };
  }
}
