// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.rule;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A rule of a protocol that can be left out, one at a time. It has an effect only where the copies
 * of the protocols are loaded that ask for it: in {@code ./quorate sim --without} and in the lab.
 */
public enum Rule {
  /** Raft, §5.4.2: figure 8 of the paper. */
  OWN_TERM(
      "own-term",
      "Count only entries of your own term",
      "a leader commits an entry of an older term as soon as a majority has it",
      "raft"),
  /** Raft, §5.4.1. */
  LAST_TERM(
      "last-term",
      "Prefer the later term to the longer log",
      "voters take the longest log for the best one",
      "raft"),
  /** VRR, §4.2. */
  LAST_NORMAL_VIEW(
      "last-normal-view",
      "Choose the log by view before length",
      "a new primary takes the longest log, whatever view it is of",
      "vsr"),
  /** Of all protocols whose log is on disks. */
  SYNC(
      "sync",
      "Promise only what is durable",
      "replicas acknowledge entries before their disks have them",
      "raft",
      "vsr",
      "paxos"),
  /** What fences off an old leader. */
  SEAL(
      "seal",
      "Seal before taking over",
      "a new leader leaves the old leader's part of the log open, and late writes still succeed"
          + " there",
      "s3"),
  /** A 412 may be the answer to one's own earlier attempt. */
  READ_BACK(
      "read-back",
      "Read back what is unclear",
      "a leader takes each 412 for a defeat, though its own entry may be there",
      "s3"),
  /** Two requests under way are not two commits. */
  NO_GAPS(
      "no-gaps",
      "Acknowledge without gaps",
      "each request that ends is a commit, though one before it may still fail",
      "s3"),
  /** Paxos Made Simple, P2c. */
  HIGHEST_BALLOT(
      "highest-ballot",
      "Propose what was accepted last",
      "a new leader proposes the first value that it finds, whatever ballot it is of",
      "paxos");

  private static @Nullable Rule off;

  private final String word;
  private final String heading;
  private final String instead;
  private final String protocols;

  Rule(String word, String heading, String instead, String... protocols) {
    this.word = word;
    this.heading = heading;
    this.instead = instead;
    this.protocols = String.join(" ", protocols);
  }

  /** Its name in commands and files. */
  public String word() {
    return word;
  }

  /** Its heading in the pages of its protocols. */
  public String heading() {
    return heading;
  }

  /** What replicas do without it. */
  public String instead() {
    return instead;
  }

  /** Why something went wrong without it: one sentence, which also says where to read more. */
  public String whyItBroke() {
    return "Without the rule \""
        + heading
        + "\" (docs/protocol/"
        + protocols().get(0)
        + ".md) "
        + instead
        + ".";
  }

  /** What a check said, without where in the program. */
  public static String plain(String failure) {
    return failure
        .replaceFirst("^(sim-\\S+ failed: check|store): ", "")
        .replaceFirst(" at \\w+\\.java:\\d+ <.*", "");
  }

  /** The protocols that have it. */
  public List<String> protocols() {
    return List.of(protocols.split(" "));
  }

  /** Whether it is left out. */
  public boolean isOff() {
    return off == this;
  }

  /**
   * Leaves this rule out of all that runs from now on, and none other; null: all rules hold. For
   * all groups of this JVM or page, so call it between runs.
   */
  public static void leaveOut(@Nullable Rule rule) {
    off = rule;
  }

  /** The rule that is left out; null if none is. */
  public static @Nullable Rule leftOut() {
    return off;
  }

  /** What a command says that leaves out the same, with a blank before it; empty if none is. */
  public static String option() {
    Rule rule = off;
    return rule == null ? "" : " --without " + rule.word;
  }

  /**
   * A rule by its name.
   *
   * @throws IllegalArgumentException with all names, if there is none
   */
  public static Rule named(String word) {
    for (Rule rule : values()) {
      if (rule.word.equals(word.strip().toLowerCase(Locale.ROOT))) {
        return rule;
      }
    }
    throw new IllegalArgumentException(
        "there is no rule \""
            + word
            + "\" to leave out; there are: "
            + Arrays.stream(values()).map(Rule::word).collect(Collectors.joining(", ")));
  }
}
