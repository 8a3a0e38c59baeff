// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Mutants of the shared runtime that the tests of several backends must detect. */
public final class RuntimeMutants {
  private RuntimeMutants() {}

  /**
   * Returns a mutant in which the event loop reads the clock before it drains its input queues, so
   * new inputs get a stale timestamp.
   */
  public static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before draining the queues")
        .replace(
            "ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Returns a mutant in which consensus time jumps with the leader's wall clock. */
  public static SourceMutant wallClockTrusted() {
    return SourceMutant.named("follow wall clock jumps")
        .replace("ReplicaLoop", "turnAt(steady, lateNanos)", "turnAt(read, lateNanos)");
  }

  /** Returns a mutant in which a replica trusts the wall clock with which it starts. */
  public static SourceMutant ownClockTrusted() {
    return SourceMutant.named("trust the local clock (rule: Take the time from a majority)")
        .replace(
            "ConsensusClock",
            "MajorityTime.find(votes, count, toleranceNanos, timeNanos)",
            "OptionalLong.of(ownNanos)");
  }

  /** Returns a mutant in which a leader that is behind the majority jumps to its time. */
  public static SourceMutant jumpWithinEpoch() {
    return SourceMutant.named("catch up as the leader (rule: Never jump within an epoch)")
        .replace("ConsensusClock", "    if (role.epoch() != ledEpoch) {", "    if (true) {");
  }

  /** Returns a mutant in which a retried command is executed twice. */
  public static SourceMutant noDedupe() {
    return SourceMutant.named("skip deduplication on apply")
        .replace("SessionTable", "if (state != EntryState.NOTHING) {", "if (false) {");
  }

  /**
   * Returns a mutant in which messages are sent before the fsync completes. The bug is visible only
   * if the replica crashes between the send and the fsync.
   */
  public static SourceMutant releaseBeforeSync() {
    return SourceMutant.named("send messages before fsync (rule: Persist before responding)")
        .replace(
            "LogWriter",
            "    store.write(group);\n",
            "    sender.flush();\n    store.write(group);\n");
  }

  /**
   * Returns a mutant in which a read is confirmed by a heartbeat round that started before it
   * arrived, violating §6.4 of the Raft dissertation.
   */
  public static SourceMutant joinedRound() {
    return SourceMutant.named(
            "confirm a read with a round already in flight (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            "ReadIndexTracker",
            "queued.add(new PendingRead(null, readId));",
            "(inFlight.isEmpty() ? queued : inFlight).add(new PendingRead(null, readId));");
  }

  /** Returns a mutant in which a deposed leader serves reads without confirming its leadership. */
  public static SourceMutant readWithoutRound() {
    return SourceMutant.named(
            "serve a read without a heartbeat round (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            "ReadIndexTracker",
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /**
   * Returns a mutant in which a leader with a full disk stays leader although its followers have
   * free space.
   */
  public static SourceMutant fullLeaderStays() {
    return SourceMutant.named("keep leading with a full disk")
        .replace(
            "FullDiskTracker", "return quorumHasSpace && full.contains(self);", "return false;");
  }

  /** Returns a mutant in which a member that has lost its data rejoins without being detected. */
  public static SourceMutant handshakeUnchecked() {
    return SourceMutant.named("skip the handshake check")
        .replace("Claim", "claim.checkCopy();", "null;");
  }
}
