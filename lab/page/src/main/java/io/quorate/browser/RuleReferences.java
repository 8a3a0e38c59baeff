// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.List;

/** Maps trace events to the protocol rules that are documented in {@code docs/protocol}. */
final class RuleReferences {
  private static final String DURABLE = "Persist before responding";
  private static final String ROUND = "Confirm leadership after a read arrives";

  private RuleReferences() {}

  /** Returns (regex, rule heading) pairs. The first match on an event's kind and text applies. */
  static List<List<String>> of(String protocol) {
    return switch (protocol) {
      case "raft" ->
          List.of(
              List.of(
                  "^\\w+ PreVote|leader is still active",
                  "Reject candidates while the leader is active"),
              List.of(
                  "^\\w+ (RequestVote|VoteReply)|its log ends",
                  "Prefer the later term to the longer log"),
              List.of("^disk |^\\w+ AppendOk", DURABLE),
              List.of("^\\w+ Append|conflict", "Truncate only what conflicts"),
              List.of("^commit |not counted", "Count only entries of your own term"),
              List.of("^\\w+ (ReadIndex|Heartbeat)|linearizable read", ROUND));
      case "vsr" ->
          List.of(
              List.of("^\\w+ StartViewChange", "Vote without changing the view"),
              List.of("^\\w+ DoViewChange", "Choose the log by view before length"),
              List.of("^\\w+ StartView", "Complete the log before the view begins"),
              List.of("^disk |^\\w+ PrepareOk", DURABLE),
              List.of("^commit |^\\w+ Prepare\\b", "Count acknowledgements in their own view"),
              List.of("^\\w+ Recovery", "Recover a lost disk from a quorum"),
              List.of("^\\w+ (ReadIndex|Commit)|linearizable read", ROUND));
      case "paxos" ->
          List.of(
              List.of("^\\w+ Prepare|is already promised", "One proposer per ballot"),
              List.of("^\\w+ Promise", "Propose the value with the highest ballot"),
              List.of("^disk |^\\w+ Accepted", DURABLE),
              List.of("^\\w+ (Accept|Nack)", "Accept nothing below the promise"),
              List.of("^commit ", "Count votes within one ballot"),
              List.of("paxos gap", "Fill gaps with no-ops"),
              List.of("^\\w+ (ReadIndex|Heartbeat)|linearizable read", ROUND));
      default ->
          List.of(
              List.of("\\(seal\\)|a seal has", "Seal before taking over"),
              List.of(
                  "-> (412|unclear)|response to \\S+ lost",
                  "Read back a write with an unknown outcome"),
              List.of(" create log/", "Send the same bytes again"),
              List.of(" replace \\S*root", "Replace the root that you read first"),
              List.of("^commit ", "Acknowledge without gaps"),
              List.of("^\\w+ Push\\b", "Link by hash and epoch"),
              List.of(
                  "^\\w+ (Ping|Pong|Heartbeat)|no takeover",
                  "Take over only from a silent leader"));
    };
  }
}
