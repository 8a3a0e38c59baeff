// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A condition on a recorded run that determines whether an answer is correct. It is evaluated over
 * the time interval of its question:
 *
 * <pre>
 * raft n2 leads             n2 is the leader at the end; also "nobody" or "another" (a new leader)
 * raft n4 commits           its commit index advances; also "nobody" or "somebody"
 * raft n4 commits nothing   its commit index does not advance
 * raft n1 has 5 of 3        at the end, its log has an entry from term 3 at slot 5
 * raft n1 counts 2          at the end, its x is 2 (only in scripts with increments)
 * raft n1 loses entries     it discards log entries; also "keeps entries"
 * raft answers nobody       no client receives a response; also "somebody"
 * raft serves nobody        no client request succeeds; also "somebody"
 * raft breaks safety        a safety check fails; also "breaks nothing"
 * raft commits first        it commits before any other protocol
 * s3 needs least messages   it sends the fewest messages; also "disk writes" or "requests"
 * </pre>
 */
record QuizAnswerCondition(String protocol, String[] words) {
  private static final Set<String> PROTOCOLS = Set.of("raft", "vsr", "paxos", "s3");
  private static final Map<String, String> COUNTED =
      Map.of("messages", "send", "disk writes", "disk", "requests", "store");

  /** Parses a condition, or throws {@link IllegalArgumentException} if it is malformed. */
  static QuizAnswerCondition parse(String text) {
    String[] words = text.trim().split("\\s+", 2);
    if (words.length < 2 || !PROTOCOLS.contains(words[0])) {
      throw invalidCondition(text);
    }
    QuizAnswerCondition fact = new QuizAnswerCondition(words[0], words[1].split("\\s+"));
    String rest = words[1];
    boolean known =
        rest.matches("(n[1-9]|nobody|another) leads")
            || rest.matches("(n[1-9]|nobody|somebody) commits")
            || rest.matches("n[1-9] commits nothing")
            || rest.matches("n[1-9] has [0-9]{1,9} of [0-9]{1,9}")
            || rest.matches("n[1-9] counts [0-9]{1,9}")
            || rest.matches("n[1-9] (loses|keeps) entries")
            || rest.matches("(answers|serves) (nobody|somebody)")
            || rest.matches("breaks (safety|a promise|nothing)")
            || rest.equals("commits first")
            || rest.matches("needs least (messages|disk writes|requests)");
    if (!known) {
      throw invalidCondition(text);
    }
    return fact;
  }

  private static IllegalArgumentException invalidCondition(String text) {
    return new IllegalArgumentException(
        "\""
            + text
            + "\" is not a valid condition. Examples: 'raft n2 leads', 'raft n4 commits',"
            + " 'raft n1 has 5 of 3', 'raft n1 loses entries', 'raft commits first', 's3"
            + " needs least messages'");
  }

  boolean holds(Map<String, ScenarioRecording> runs, long fromNanos, long untilNanos) {
    ScenarioRecording run = Objects.requireNonNull(runs.get(protocol));
    if (words[0].equals("needs")) {
      return hasLowestCount(runs, fromNanos, untilNanos);
    }
    if (words[0].equals("answers")) {
      boolean some = run.first("reply", fromNanos, untilNanos) != null;
      return some == words[1].equals("somebody");
    }
    if (words[0].equals("serves")) {
      return run.hasSuccessfulRequest(fromNanos, untilNanos) == words[1].equals("somebody");
    }
    if (words[0].equals("breaks")) {
      boolean broken = run.first("VIOLATION", fromNanos, untilNanos) != null;
      return broken != words[1].equals("nothing");
    }
    if (words[1].equals("first")) {
      return commitsFirst(runs, fromNanos, untilNanos);
    }
    return switch (words[1]) {
      case "leads" -> matchesLeader(run, fromNanos, untilNanos);
      case "commits" -> matchesCommits(run, fromNanos, untilNanos);
      case "counts" -> {
        ReplicaView replica = run.replicaAt(words[0], untilNanos);
        yield replica != null && replica.details().value().equals("x is " + words[2]);
      }
      case "loses" -> run.losesEntries(words[0], fromNanos, untilNanos);
      case "keeps" -> !run.losesEntries(words[0], fromNanos, untilNanos);
      default -> {
        ReplicaView replica = run.replicaAt(words[0], untilNanos);
        yield replica != null
            && replica.epochAt(Long.parseLong(words[2])) == Long.parseLong(words[4]);
      }
    };
  }

  private boolean matchesLeader(ScenarioRecording run, long fromNanos, long untilNanos) {
    String leader = run.leaderAt(untilNanos);
    return switch (words[0]) {
      case "nobody" -> leader.isEmpty();
      case "another" -> !leader.isEmpty() && !leader.equals(run.leaderAt(fromNanos));
      default -> leader.equals(words[0]);
    };
  }

  private boolean matchesCommits(ScenarioRecording run, long fromNanos, long untilNanos) {
    if (words[0].endsWith("body")) {
      boolean some =
          run.replicas().stream()
              .anyMatch(each -> commitAdvances(run, each, fromNanos, untilNanos));
      return some == words[0].equals("somebody");
    }
    return commitAdvances(run, words[0], fromNanos, untilNanos) == (words.length == 2);
  }

  private static boolean commitAdvances(
      ScenarioRecording run, String name, long fromNanos, long untilNanos) {
    ReplicaView before = run.replicaAt(name, fromNanos);
    ReplicaView after = run.replicaAt(name, untilNanos);
    return before != null && after != null && after.commit() > before.commit();
  }

  private boolean commitsFirst(
      Map<String, ScenarioRecording> runs, long fromNanos, long untilNanos) {
    long own = firstCommit(runs.get(protocol), fromNanos, untilNanos);
    return own < Long.MAX_VALUE
        && runs.values().stream()
            .allMatch(each ->
                each.protocol().equals(protocol) || firstCommit(each, fromNanos, untilNanos) > own);
  }

  private static long firstCommit(
      @Nullable ScenarioRecording run, long fromNanos, long untilNanos) {
    ExplainedEvent first = run == null ? null : run.first("commit", fromNanos, untilNanos);
    return first == null ? Long.MAX_VALUE : first.nanos();
  }

  private boolean hasLowestCount(
      Map<String, ScenarioRecording> runs, long fromNanos, long untilNanos) {
    String counted = words.length == 4 ? words[2] + " " + words[3] : words[2];
    String kind = COUNTED.getOrDefault(counted, "send");
    ScenarioRecording own = runs.get(protocol);
    long count = own == null ? Long.MAX_VALUE : own.count(kind, fromNanos, untilNanos);
    return runs.values().stream()
        .allMatch(each ->
            each.protocol().equals(protocol) || each.count(kind, fromNanos, untilNanos) > count);
  }
}
