// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

/**
 * The kinds of fault. Each has a keyword for scripts, and belongs to a family that is enabled or
 * disabled as a whole.
 */
public enum FaultKind {
  /** Cuts the power of a replica; it restarts when the fault ends. */
  CRASH("crash", "crash"),
  /**
   * Cuts the power of a replica at its n-th I/O call after the fault starts, where n is {@code
   * amount}.
   */
  CRASH_WITHIN("crash-within", "crash"),
  /** Starts a replica. */
  RESTART("restart", "crash"),
  /**
   * Pauses a process. If {@code amount} is 1, a disk sync that is in progress still completes
   * during the pause.
   */
  PAUSE("pause", "pause"),
  /** Cuts a replica off from the others. */
  ISOLATE("isolate", "partition"),
  /** Partitions the named replicas from the others. */
  PARTITION("partition", "partition"),
  /** Drops all messages in both directions between two endpoints, one of which may be a client. */
  CUT("cut", "partition"),
  /** Drops all messages in one direction between two endpoints. */
  CUT_ONE_WAY("cut-one-way", "partition"),
  /** Drops all messages from a replica to its peers. */
  MUTE("mute", "partition"),
  /** Drops all messages to a replica from its peers. */
  DEAFEN("deafen", "partition"),
  /** Alternately isolates and reconnects a replica, every {@code amount} nanoseconds. */
  FLAP("flap", "flap"),
  /** Holds all messages on one link, then releases them in a burst. */
  CLOG("clog", "clog"),
  /**
   * Holds messages to a replica until {@code amount} nanoseconds after another replica becomes
   * leader.
   */
  HOLD_UP("hold-up", "takeover"),
  /** Delays all messages to and from a replica by {@code amount} nanoseconds. */
  SLOW("slow", "slow"),
  /** Drops {@code amount} per thousand frames on all links. */
  LOSE("lose", "loss"),
  /** Drops all messages of one type on all links. */
  DROP_KIND("drop-kind", "kind"),
  /** Cuts a client off from a replica. */
  CUT_CLIENT("cut-client", "client"),
  /** Blocks writes to a disk temporarily. */
  STALL_DISK("stall-disk", "disk-stall"),
  /** Fails the next sync of a disk. The replica halts and is restarted. */
  FAIL_SYNC("fail-sync", "disk-error"),
  /** Makes the next read of log entries from disk fail with a transient checksum error. */
  FAIL_READ("fail-read", "disk-error"),
  /** Makes a disk full for the duration of the fault. */
  FILL_DISK("fill-disk", "disk-error"),
  /** Flips a bit in the entry {@code amount} slots before the end of the log. */
  ROT("rot", "disk-rot"),
  /** Flips a bit in the newest snapshot. */
  ROT_SNAPSHOT("rot-snapshot", "disk-rot"),
  /**
   * Crashes a replica and drops its last {@code amount} synced entries. If the log has been
   * truncated, drops the most recent truncation and all later writes instead. The next truncation
   * is also lost, after {@code amount} further writes.
   */
  LOSE_TAIL("lose-tail", "disk-tail"),
  /**
   * Like {@code LOSE_TAIL}, but also loses the latest hard state and the marker used to detect lost
   * writes. The replica cannot determine how much data it has lost.
   */
  LOSE_MARKER("lose-marker", "disk-tail"),
  /** Crashes a replica and destroys its disk. It restarts on a new disk prepared for recovery. */
  LOSE_DISK("lose-disk", "disk-lost"),
  /**
   * Simulates restoring a replica's disk from an outdated copy. The fault copies the disk and
   * restarts the replica. When the fault ends, it replaces the disk with the copy, or with an empty
   * disk if {@code amount} is 1. A simulated operator recovers the replica later.
   */
  ROLL_BACK("roll-back", "old-copy"),
  /** Steps a wall clock by {@code amount} nanoseconds. */
  STEP_CLOCK("step-clock", "clock"),
  /** Ends all active faults. */
  HEAL("heal", "heal"),
  /** Makes the object store unreachable for all replicas. */
  STORE_OUTAGE("store-outage", "store-outage"),
  /** Makes the object store unreachable for one replica. */
  STORE_CUT("store-cut", "store-cut"),
  /**
   * Delays requests for some keys by {@code amount} nanoseconds. The target is a substring of the
   * keys, or a key partition such as {@code p.3}. Without a target, all requests are delayed.
   */
  STORE_SLOW("store-slow", "store-slow"),
  /** Returns 503 for requests beyond {@code amount} per second. */
  STORE_THROTTLE("store-throttle", "store-throttle"),
  /** Returns 500 for {@code amount} per thousand requests, which may still be executed. */
  STORE_ERROR("store-error", "store-error"),
  /** Drops the request or the response for {@code amount} per thousand requests. */
  STORE_LOSE("store-lose", "store-lose"),
  /** Executes {@code amount} per thousand writes after their senders have timed out. */
  STORE_LATE("store-late", "store-late"),
  /**
   * Returns 409 for {@code amount} per thousand writes that race with another write to the same
   * key.
   */
  STORE_CONFLICT("store-conflict", "store-conflict"),
  /**
   * Intercepts the next {@code amount} writes of one kind ({@code create}, {@code replace}, {@code
   * delete}, {@code put}, {@code any}), and executes them when the fault ends.
   */
  STORE_HOLD("store-hold", "store-hold"),
  /** Crashes a replica and restarts it with an empty disk. */
  WIPE("wipe", "wipe"),
  /**
   * Flips a bit in the entry {@code amount} slots before the end of the log. The header copy stays
   * intact.
   */
  ROT_ENTRY("rot-entry", "log-rot"),
  /** Corrupts the header copy of the entry {@code amount} slots before the end of the log. */
  ROT_HEADER("rot-header", "log-rot"),
  /**
   * Overwrites the entry {@code amount} slots before the end of the log with an adjacent entry,
   * simulating a misdirected write.
   */
  MISDIRECT("misdirect", "log-rot"),
  /** Makes the object store run out of space. */
  STORE_FULL("store-full", "store-full"),
  /**
   * Makes reads of some keys return "not found". Use it only for keys that the protocol knows to
   * exist, because any other key may legitimately be absent.
   */
  STORE_DENY("store-deny", "store-deny"),
  /** Resets all connections of a running replica. They reconnect immediately. */
  RESET("reset", "reset"),
  /** Adds a new machine to the group. */
  ADD("add", "members"),
  /** Removes a replica from the group. */
  REMOVE("remove", "members"),
  /** Replaces a replica with a new machine. */
  REPLACE("replace", "members"),
  /** Makes a random membership change, which may involve a learner; {@code amount} is its seed. */
  CHANGE_MEMBERS("change-members", "members"),
  /** Adds a new machine to the group as a permanent non-voting member. */
  ADD_LEARNER("add-learner", "members"),
  /**
   * Drops the next message from one replica to another, or the n-th next message if {@code amount}
   * is n.
   */
  DROP("drop", "message"),
  /** Delays one message, selected as for {@code DROP}. Later messages may overtake it. */
  DELAY("delay", "message"),
  /** Drops the response to the next create request, after the object store has executed it. */
  STORE_LOSE_ANSWER("store-lose-answer", "message"),
  /** Makes the scripted client write the number given as the target. This is not a fault. */
  WRITE("write", "call"),
  /** Makes the scripted client read the last written value. This is not a fault. */
  READ("read", "call"),
  /** Forces repeated elections and delays their messages. The {@code amount} is the random seed. */
  ELECTION_STORM("election-storm", "election"),
  /**
   * Makes a replica's clocks drift by {@code amount} parts per million. A negative value slows them
   * down.
   */
  DRIFT("drift", "drift"),
  /**
   * Connects replicas from another group that uses the same names. The random seed is {@code
   * amount}.
   */
  OTHER_GROUP("other-group", "other-group"),
  /** Stops a replica and restarts it with version {@code amount} of the state machine. */
  DEPLOY("deploy", "upgrade"),
  /** Writes the value {@code amount} through one replica, without retries. This is not a fault. */
  WRITE_TO("write-to", "call"),
  /** Reads the last written value through one replica, without retries. This is not a fault. */
  READ_FROM("read-from", "call"),
  /** Resumes a paused process. */
  RESUME("resume", "heal"),
  /** Ends all faults on the link between two endpoints. */
  RECONNECT("reconnect", "heal"),
  /** Reconnects a replica to the object store after a {@code STORE_CUT}. */
  STORE_RECONNECT("store-reconnect", "heal"),
  /** Makes the scripted client add 1 to its value, in a session. This is not a fault. */
  INCREMENT("increment", "call"),
  /** Adds 1 through one replica, without a session or retries. This is not a fault. */
  INCREMENT_AT("increment-at", "call"),
  /** Asks a replica to take a snapshot. This is not a fault. */
  SNAPSHOT("snapshot", "call"),
  /** A step of the simulated operator, such as {@code wipe}. The amount seeds its choices. */
  OPERATE("operate", "operator"),
  /**
   * Stops a member and starts it at a new address, which is announced {@code amount} after the
   * stop.
   */
  MOVE("move", "move"),
  /**
   * Restarts two replicas. The first gets the IP address of the second, and DNS is {@code amount}
   * late.
   */
  REUSE_IP("reuse-ip", "move");

  private final String keyword;
  private final String family;

  FaultKind(String keyword, String family) {
    this.keyword = keyword;
    this.family = family;
  }

  /** Returns the keyword used in scripts. */
  public String word() {
    return keyword;
  }

  /** Returns the name of the fault family. */
  public String family() {
    return family;
  }

  /** Returns true if the fault stays active for its duration, false if it is a single event. */
  public boolean lasts() {
    return switch (this) {
      case CRASH, DEPLOY, MOVE, REUSE_IP, PAUSE, WIPE, STALL_DISK, FILL_DISK -> true;
      case ISOLATE, PARTITION, CUT, CUT_ONE_WAY, CUT_CLIENT, MUTE, DEAFEN, FLAP -> true;
      case CLOG, HOLD_UP, SLOW, LOSE, DROP_KIND, DELAY, ELECTION_STORM -> true;
      case STORE_OUTAGE, STORE_CUT, STORE_SLOW, STORE_THROTTLE, STORE_ERROR, STORE_LOSE -> true;
      case STORE_LATE, STORE_CONFLICT, STORE_HOLD, STORE_FULL, STORE_DENY -> true;
      case CRASH_WITHIN, RESTART, STEP_CLOCK, HEAL, RESET, DROP, STORE_LOSE_ANSWER -> false;
      case FAIL_SYNC, FAIL_READ, LOSE_TAIL, LOSE_MARKER, LOSE_DISK, ROLL_BACK -> false;
      case ROT, ROT_SNAPSHOT, ROT_ENTRY, ROT_HEADER, MISDIRECT, DRIFT, OTHER_GROUP -> false;
      case ADD, ADD_LEARNER, REMOVE, REPLACE, CHANGE_MEMBERS, WRITE, READ -> false;
      case WRITE_TO, READ_FROM, RESUME, RECONNECT, STORE_RECONNECT -> false;
      case INCREMENT, INCREMENT_AT, SNAPSHOT, OPERATE -> false;
    };
  }

  /** Returns the number of targets that the fault takes. */
  public int places() {
    return switch (this) {
      case LOSE, HEAL, CHANGE_MEMBERS, READ, INCREMENT, ELECTION_STORM -> 0;
      case STORE_OUTAGE, STORE_FULL, STORE_LOSE_ANSWER -> 0;
      case STORE_THROTTLE, STORE_ERROR, STORE_LOSE, STORE_LATE, STORE_CONFLICT -> 0;
      case CUT, CUT_ONE_WAY, CLOG, CUT_CLIENT, REPLACE, DROP, DELAY, RECONNECT, REUSE_IP -> 2;
      default -> 1;
    };
  }

  /** Returns true if the targets are names of replicas or clients. */
  public boolean isOfReplicas() {
    return this != DROP_KIND
        && this != STORE_SLOW
        && this != STORE_HOLD
        && this != STORE_DENY
        && this != OPERATE
        && this != WRITE;
  }

  /** Returns true if the fault applies only to backends that use an object store. */
  public boolean needsStore() {
    return this == WIPE || keyword.startsWith("store-");
  }

  /** Returns true if the amount is a duration in nanoseconds. */
  boolean takesTime() {
    return switch (this) {
      case FLAP, HOLD_UP, SLOW, STEP_CLOCK, STORE_SLOW, MOVE, REUSE_IP -> true;
      default -> false;
    };
  }

  /** Returns true if the amount is a plain number. */
  boolean takesNumber() {
    return switch (this) {
      case CRASH_WITHIN, PAUSE, LOSE, ROT, LOSE_TAIL, LOSE_MARKER, ROLL_BACK -> true;
      case STORE_THROTTLE, STORE_ERROR, STORE_LOSE, STORE_LATE, STORE_CONFLICT, STORE_HOLD -> true;
      case ROT_ENTRY, ROT_HEADER, MISDIRECT, CHANGE_MEMBERS, DROP, DELAY -> true;
      case ELECTION_STORM, DRIFT, OTHER_GROUP, DEPLOY, WRITE_TO, OPERATE -> true;
      default -> false;
    };
  }
}
