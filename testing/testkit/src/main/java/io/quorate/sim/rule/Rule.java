// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.rule;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A protocol rule that can be disabled, one at a time. This affects only the instrumented copies of
 * the protocols, which {@code ./quorate sim --without} and the lab load.
 */
public enum Rule {
  /**
   * A leader commits an entry by counting replicas only if the entry is from its own term (Raft
   * paper, §5.4.2 and Figure 8).
   */
  OWN_TERM(
      "own-term",
      "Count replicas only for entries of the current term",
      "a leader commits an entry of an older term as soon as a majority has it",
      "raft"),
  /** Voters compare logs by last term before length (Raft paper, §5.4.1). */
  LAST_TERM(
      "last-term",
      "Compare logs by last term before length",
      "voters prefer the longest log, regardless of its last term",
      "raft"),
  /**
   * A view change selects the log by last normal view before length (Viewstamped Replication
   * Revisited, §4.2).
   */
  LAST_NORMAL_VIEW(
      "last-normal-view",
      "Compare logs by last normal view before length",
      "a new primary chooses the longest log, regardless of its view",
      "vsr"),
  /**
   * Replicas acknowledge only durable state. Applies to all protocols that keep their log on disks.
   */
  SYNC(
      "sync",
      "Persist before responding",
      "replicas acknowledge entries before syncing them to disk",
      "raft",
      "vsr",
      "paxos"),
  /** A new leader fences the log, so that the previous leader cannot extend it. */
  SEAL(
      "seal",
      "Fence the log before becoming leader",
      "a new leader does not fence the log, so the old leader's late writes still succeed",
      "s3"),
  /**
   * After an HTTP 412 response, the leader reads the object to check whether its own earlier
   * attempt created it.
   */
  READ_BACK(
      "read-back",
      "Read back a write with an unknown outcome",
      "a leader treats every HTTP 412 response as lost leadership, even if the"
          + " existing object is its own entry",
      "s3"),
  /** An entry is committed only after all earlier entries have been stored. */
  NO_GAPS(
      "no-gaps",
      "Acknowledge a slot only after all earlier slots are durable",
      "a leader commits each entry when its PUT succeeds, even though an earlier PUT may still"
          + " fail",
      "s3"),
  /** A new leader proposes the accepted value with the highest ballot (Paxos Made Simple, P2c). */
  HIGHEST_BALLOT(
      "highest-ballot",
      "Propose the value with the highest ballot",
      "a new leader proposes the first value that it finds, regardless of its ballot",
      "paxos");

  private static @Nullable Rule disabled;

  private final String id;
  private final String heading;
  private final String instead;
  private final String protocols;

  Rule(String id, String heading, String instead, String... protocols) {
    this.id = id;
    this.heading = heading;
    this.instead = instead;
    this.protocols = String.join(" ", protocols);
  }

  /** Returns the name used on the command line and in files. */
  public String word() {
    return id;
  }

  /** Returns the rule's heading in the protocol documentation. */
  public String heading() {
    return heading;
  }

  /** Describes how replicas behave without the rule. */
  public String instead() {
    return instead;
  }

  /**
   * Returns a sentence that explains why a run fails without this rule, including a reference to
   * the documentation.
   */
  public String whyItBroke() {
    return "Without the rule \""
        + heading
        + "\" (docs/protocol/"
        + (protocols().size() > 1 ? "shared-rules" : protocols)
        + ".md), "
        + instead
        + ".";
  }

  /** Strips the source location and prefix from a failure message. */
  public static String plain(String failure) {
    return failure
        .replaceFirst("^(sim-\\S+ failed: check|store): ", "")
        .replaceFirst(" at \\w+\\.java:\\d+ <.*", "");
  }

  /** Returns the protocols that have this rule. */
  public List<String> protocols() {
    return List.of(protocols.split(" "));
  }

  /** Returns true if this rule is disabled. */
  public boolean isOff() {
    return disabled == this;
  }

  /**
   * Disables the given rule and enables all others; null enables all. This affects every group in
   * the JVM or browser page, so call it only between runs.
   */
  public static void leaveOut(@Nullable Rule rule) {
    disabled = rule;
  }

  /**
   * Returns the command-line option for the disabled rule with a leading space, or an empty string.
   */
  public static String option() {
    Rule rule = disabled;
    return rule == null ? "" : " --without " + rule.id;
  }

  /**
   * Returns the rule with the given name.
   *
   * @throws IllegalArgumentException if there is none; the message lists the valid names
   */
  public static Rule named(String id) {
    for (Rule rule : values()) {
      if (rule.id.equals(id.strip().toLowerCase(Locale.ROOT))) {
        return rule;
      }
    }
    throw new IllegalArgumentException(
        "unknown rule \""
            + id
            + "\"; use one of: "
            + Arrays.stream(values()).map(Rule::word).collect(Collectors.joining(", ")));
  }
}
