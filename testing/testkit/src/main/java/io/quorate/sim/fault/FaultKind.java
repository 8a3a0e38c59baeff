// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * The kinds of fault. Each has its syntax in scripts, and belongs to a family that is enabled or
 * disabled as a whole.
 *
 * <p>A target is one replica ({@code NODE}), a list of replicas ({@code NODES}, {@code SIDE}), a
 * replica or a client at one end of a link ({@code END}), the name of a member ({@code MEMBER}) or
 * other {@code TEXT}. The amount follows {@code by}, and may be negative if it has a minus sign.
 * Without a part that is not in brackets, the fault has no effect.
 */
public enum FaultKind {
  /**
   * Stops a replica, which loses its unsynced writes and restarts when the fault ends. A crash at
   * an even millisecond also closes its connections.
   */
  CRASH("crash NODES [for TIME]", "crash"),
  /**
   * Cuts the power of a replica at its n-th I/O call after the fault starts, where n is {@code
   * amount}.
   */
  CRASH_WITHIN("crash-within NODES [by N]", "crash"),
  /** Starts a replica. */
  RESTART("restart NODES", "crash"),
  /**
   * Pauses a process. If {@code amount} is 1, a disk sync that is in progress still completes
   * during the pause.
   */
  PAUSE("pause NODES [by N] [for TIME]", "pause"),
  /** Cuts a replica off from the others. */
  ISOLATE("isolate END [for TIME]", "partition"),
  /** Partitions the named replicas from the others. */
  PARTITION("partition SIDE [for TIME]", "partition"),
  /** Drops all messages in both directions between two endpoints, one of which may be a client. */
  CUT("cut END END [for TIME]", "partition"),
  /** Drops all messages in one direction between two endpoints. */
  CUT_ONE_WAY("cut-one-way END END [for TIME]", "partition"),
  /** Drops all messages from a replica to its peers. */
  MUTE("mute END [for TIME]", "partition"),
  /** Drops all messages to a replica from its peers. */
  DEAFEN("deafen END [for TIME]", "partition"),
  /** Alternately isolates and reconnects a replica, every {@code amount} nanoseconds. */
  FLAP("flap END [by TIME] for TIME", "flap"),
  /** Holds all messages on one link, then releases them in a burst. */
  CLOG("clog END END [for TIME]", "clog"),
  /**
   * Holds messages to a replica until {@code amount} nanoseconds after another replica becomes
   * leader.
   */
  HOLD_UP("hold-up NODE [by TIME] [for TIME]", "takeover"),
  /** Delays all messages to and from a replica by {@code amount} nanoseconds. */
  SLOW("slow END by TIME [for TIME]", "slow"),
  /** Drops {@code amount} per thousand frames on all links. */
  LOSE("lose by PERMILLE [for TIME]", "loss"),
  /** Drops all messages of one type on all links. */
  DROP_KIND("drop-kind TEXT [for TIME]", "kind"),
  /** Cuts a client off from a replica. */
  CUT_CLIENT("cut-client END END [for TIME]", "client"),
  /** Blocks writes to a disk temporarily. */
  STALL_DISK("stall-disk NODES for TIME", "disk-stall"),
  /** Fails the next sync of a disk. The replica halts and is restarted. */
  FAIL_SYNC("fail-sync NODES", "disk-error"),
  /** Makes the next read of log entries from disk fail with a transient checksum error. */
  FAIL_READ("fail-read NODES", "disk-error"),
  /** Makes a disk full for the duration of the fault. */
  FILL_DISK("fill-disk NODES [for TIME]", "disk-error"),
  /** Flips a bit in the entry {@code amount} slots before the end of the log. */
  ROT("rot NODES [by N]", "disk-rot"),
  /** Flips a bit in the newest snapshot. */
  ROT_SNAPSHOT("rot-snapshot NODES", "disk-rot"),
  /**
   * Crashes a replica and drops its last {@code amount} synced entries. If the log has been
   * truncated, drops the most recent truncation and all later writes instead. The next truncation
   * is also lost, after {@code amount} further writes.
   */
  LOSE_TAIL("lose-tail NODES [by N] [for TIME]", "disk-tail"),
  /**
   * Like {@code LOSE_TAIL}, but also loses the latest hard state and the marker used to detect lost
   * writes. The replica cannot determine how much data it has lost.
   */
  LOSE_MARKER("lose-marker NODES [by N] [for TIME]", "disk-tail"),
  /** Crashes a replica and destroys its disk. It restarts on a new disk prepared for recovery. */
  LOSE_DISK("lose-disk NODES [for TIME]", "disk-lost"),
  /**
   * Simulates restoring a replica's disk from an outdated copy. The fault copies the disk and
   * restarts the replica. When the fault ends, it replaces the disk with the copy, or with an empty
   * disk if {@code amount} is 1. A simulated operator recovers the replica later.
   */
  ROLL_BACK("roll-back NODES [by N] [for TIME]", "old-copy"),
  /** Steps a wall clock by {@code amount} nanoseconds. */
  STEP_CLOCK("step-clock NODES by -TIME", "clock"),
  /** Ends all active faults. */
  HEAL("heal", "heal"),
  /** Makes the object store unreachable for all replicas. */
  STORE_OUTAGE("store-outage [for TIME]", "store-outage"),
  /** Makes the object store unreachable for one replica. */
  STORE_CUT("store-cut NODE [for TIME]", "store-cut"),
  /**
   * Delays requests for some keys by {@code amount} nanoseconds. The target is a substring of the
   * keys, or a key partition such as {@code p.3}. Without a target, all requests are delayed.
   */
  STORE_SLOW("store-slow TEXT by TIME [for TIME]", "store-slow"),
  /** Returns 503 for requests beyond {@code amount} per second. */
  STORE_THROTTLE("store-throttle by N [for TIME]", "store-throttle"),
  /** Returns 500 for {@code amount} per thousand requests, which may still be executed. */
  STORE_ERROR("store-error by PERMILLE [for TIME]", "store-error"),
  /** Drops the request or the response for {@code amount} per thousand requests. */
  STORE_LOSE("store-lose by PERMILLE [for TIME]", "store-lose"),
  /** Executes {@code amount} per thousand writes after their senders have timed out. */
  STORE_LATE("store-late by PERMILLE [for TIME]", "store-late"),
  /**
   * Returns 409 for {@code amount} per thousand writes that race with another write to the same
   * key.
   */
  STORE_CONFLICT("store-conflict by PERMILLE [for TIME]", "store-conflict"),
  /**
   * Intercepts the next {@code amount} writes of one kind ({@code create}, {@code replace}, {@code
   * delete}, {@code put}, {@code any}), and executes them when the fault ends.
   */
  STORE_HOLD("store-hold TEXT [by N] [for TIME]", "store-hold"),
  /** Crashes a replica and restarts it with an empty disk. */
  WIPE("wipe NODES [for TIME]", "wipe"),
  /**
   * Flips a bit in the entry {@code amount} slots before the end of the log. The header copy stays
   * intact.
   */
  ROT_ENTRY("rot-entry NODES [by N]", "log-rot"),
  /** Corrupts the header copy of the entry {@code amount} slots before the end of the log. */
  ROT_HEADER("rot-header NODES [by N]", "log-rot"),
  /**
   * Overwrites the entry {@code amount} slots before the end of the log with an adjacent entry,
   * simulating a misdirected write.
   */
  MISDIRECT("misdirect NODES [by N]", "log-rot"),
  /** Makes the object store run out of space. */
  STORE_FULL("store-full [for TIME]", "store-full"),
  /**
   * Makes reads of some keys return "not found". Use it only for keys that the protocol knows to
   * exist, because any other key may legitimately be absent.
   */
  STORE_DENY("store-deny TEXT [for TIME]", "store-deny"),
  /** Resets all connections of a running replica. They reconnect immediately. */
  RESET("reset NODES", "reset"),
  /** Adds a new machine to the group. */
  ADD("add MEMBER", "members"),
  /** Removes a replica from the group. */
  REMOVE("remove MEMBER", "members"),
  /** Replaces a replica with a new machine. */
  REPLACE("replace MEMBER MEMBER", "members"),
  /** Makes a random membership change, which may involve a learner; {@code amount} is its seed. */
  CHANGE_MEMBERS("change-members [by -N]", "members"),
  /** Adds a new machine to the group as a permanent non-voting member. */
  ADD_LEARNER("add-learner MEMBER", "members"),
  /**
   * Drops the next message from one replica to another, or the n-th next message if {@code amount}
   * is n.
   */
  DROP("drop END END [by N]", "message"),
  /** Delays one message, selected as for {@code DROP}. Later messages may overtake it. */
  DELAY("delay END END [by N] for TIME", "message"),
  /** Drops the response to the next create request, after the object store has executed it. */
  STORE_LOSE_ANSWER("store-lose-answer", "message"),
  /** Makes the scripted client write the number given as the target. This is not a fault. */
  WRITE("write TEXT", "call"),
  /** Makes the scripted client read the last written value. This is not a fault. */
  READ("read", "call"),
  /** Forces repeated elections and delays their messages. The {@code amount} is the random seed. */
  ELECTION_STORM("election-storm [by -N] [for TIME]", "election"),
  /**
   * Makes a replica's clocks drift by {@code amount} parts per million. A negative value slows them
   * down.
   */
  DRIFT("drift NODES [by -N]", "drift"),
  /**
   * Connects replicas from another group that uses the same names. The random seed is {@code
   * amount}.
   */
  OTHER_GROUP("other-group NODES [by -N]", "other-group"),
  /** Stops a replica and restarts it with version {@code amount} of the state machine. */
  DEPLOY("deploy NODES [by N] [for TIME]", "upgrade"),
  /** Writes the value {@code amount} through one replica, without retries. This is not a fault. */
  WRITE_TO("write-to NODES [by N]", "call"),
  /** Reads the last written value through one replica, without retries. This is not a fault. */
  READ_FROM("read-from NODES", "call"),
  /** Resumes a paused process. */
  RESUME("resume NODES", "heal"),
  /** Ends all faults on the link between two endpoints. */
  RECONNECT("reconnect END END", "heal"),
  /** Reconnects a replica to the object store after a {@code STORE_CUT}. */
  STORE_RECONNECT("store-reconnect NODES", "heal"),
  /** Makes the scripted client add 1 to its value, in a session. This is not a fault. */
  INCREMENT("increment", "call"),
  /** Adds 1 through one replica, without a session or retries. This is not a fault. */
  INCREMENT_AT("increment-at NODES", "call"),
  /** Asks a replica to take a snapshot. This is not a fault. */
  SNAPSHOT("snapshot NODES", "call"),
  /** A step of the simulated operator, such as {@code wipe}. The amount seeds its choices. */
  OPERATE("operate TEXT [by N]", "operator"),
  /**
   * Stops a member and starts it at a new address, which is announced {@code amount} after the
   * stop.
   */
  MOVE("move NODES [by TIME] [for TIME]", "move"),
  /**
   * Restarts two replicas. The first gets the IP address of the second, and DNS is {@code amount}
   * late.
   */
  REUSE_IP("reuse-ip NODES NODES [by TIME] [for TIME]", "move");

  private final String syntax;
  private final String family;
  private final String keyword;

  /** The type of each target. */
  @SuppressWarnings("ImmutableEnumChecker") // Only the constructor changes it.
  private final List<String> targets = new ArrayList<>();

  FaultKind(String syntax, String family) {
    this.syntax = syntax;
    this.family = family;
    String[] words = syntax.split(" ");
    keyword = words[0];
    for (int i = 1; i < words.length && Character.isUpperCase(words[i].charAt(0)); i++) {
      targets.add(words[i]);
    }
  }

  /** Returns the keyword used in scripts. */
  public String word() {
    return keyword;
  }

  /** Returns the name of the fault family. */
  public String family() {
    return family;
  }

  /** Returns the number of targets that the fault takes. */
  public int places() {
    return targets.size();
  }

  /** Returns true if the targets are names of replicas or clients. */
  public boolean isOfReplicas() {
    return !targets("TEXT");
  }

  /** Returns true if the fault applies only to backends that use an object store. */
  public boolean needsStore() {
    return this == WIPE || keyword.startsWith("store-");
  }

  boolean targets(String type) {
    return targets.contains(type);
  }

  /** Returns true if the syntax has a part, such as {@code for} or {@code by PERMILLE}. */
  boolean accepts(String part) {
    return requires(part) || syntax.contains("[" + part);
  }

  boolean requires(String part) {
    return syntax.contains(" " + part);
  }

  /** Returns true if the amount is a duration in nanoseconds. */
  boolean takesTime() {
    return accepts("by TIME") || accepts("by -TIME");
  }
}
