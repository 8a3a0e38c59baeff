// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.rule.Rule;
import java.util.List;

/** Maps trace events to the protocol rules that are documented in {@code docs/protocol}. */
final class ProtocolRuleMapper {
  private static final String DURABLE = "Persist before responding";
  private static final String ROUND = "Confirm leadership after a read arrives";

  private ProtocolRuleMapper() {}

  /**
   * Returns pairs of a regular expression and a rule heading. An event is linked to the first rule
   * whose expression matches the event's kind and text.
   */
  static List<List<String>> of(String protocol) {
    return switch (protocol) {
      case "raft" ->
          List.of(
              List.of(
                  "^\\w+ PreVote|leader is still active",
                  "Reject candidates while the leader is active"),
              List.of(
                  "^\\w+ (RequestVote|VoteReply)|its log ends",
                  "Compare logs by last term before length"),
              List.of("^disk |^\\w+ AppendOk", DURABLE),
              List.of("^\\w+ Append|conflict", "Truncate the log only at a conflicting entry"),
              List.of(
                  "^commit |not counted", "Count replicas only for entries of the current term"),
              List.of("^\\w+ (ReadIndex|Heartbeat)|linearizable read", ROUND));
      case "vsr" ->
          List.of(
              List.of(
                  "^\\w+ StartViewChange",
                  "Stay in the current view when voting for a view change"),
              List.of("^\\w+ DoViewChange", "Compare logs by last normal view before length"),
              List.of("^\\w+ StartView", "Fetch missing ops before starting a view"),
              List.of("^disk |^\\w+ PrepareOk", DURABLE),
              List.of(
                  "^commit |^\\w+ Prepare\\b", "Count only acknowledgements from the current view"),
              List.of("^\\w+ Recovery", "Recover a lost disk from a quorum"),
              List.of("^\\w+ (ReadIndex|Commit)|linearizable read", ROUND));
      case "paxos" ->
          List.of(
              List.of("^\\w+ Prepare|is already promised", "One proposer per ballot"),
              List.of("^\\w+ Promise", "Propose the value with the highest ballot"),
              List.of("^disk |^\\w+ Accepted", DURABLE),
              List.of("^\\w+ (Accept|Nack)", "Reject proposals below the promised ballot"),
              List.of("^commit ", "Count votes within one ballot"),
              List.of("paxos gap", "Fill gaps with no-ops"),
              List.of("^\\w+ (ReadIndex|Heartbeat)|linearizable read", ROUND));
      default ->
          List.of(
              List.of("\\(seal\\)", Rule.SEAL.heading()),
              List.of(
                  "-> (412|unclear)|response to \\S+ lost",
                  "Read back a write with an unknown outcome"),
              List.of(" create log/", "Retry writes with identical content"),
              List.of(
                  " replace \\S*root",
                  "Take over only if the root is unchanged since before the log scan"),
              List.of("^commit ", "Acknowledge a slot only after all earlier slots are durable"),
              List.of("^\\w+ Push\\b", "Validate the parent hash and epoch of each entry"),
              List.of(
                  "^\\w+ (Ping|Pong|Heartbeat)|no takeover",
                  "Take over only from an unresponsive leader"));
    };
  }
}
