// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.Trace;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.fixture.ProtocolCoreFixture;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.protocol.log.Superblock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A test fixture that drives a single VSR replica, n1, in a group of three. n1 is the primary of
 * views 0, 3, 6 and so on.
 */
final class VsrFixture extends ProtocolCoreFixture<VsrFixture> {

  private VsrConfig config = VsrConfig.defaults();

  VsrFixture() {
    super(3);
  }

  /** Writes a superblock and a log with ops prepared in the given views. */
  VsrFixture stored(long view, long lastNormalView, long... viewsOfOrigin) {
    return stored(view, lastNormalView, entries(viewsOfOrigin));
  }

  VsrFixture stored(long view, long lastNormalView, List<Entry> entries) {
    byte[] block = new Superblock(view, lastNormalView, false, null).encode();
    return write(new DurableWrite(0, block, List.of(), 0, null, entries, 0));
  }

  /** Writes the state that {@code quorate recover} creates after a disk loss. */
  VsrFixture lostDisk() {
    return write(new DurableWrite(0, Superblock.LOST.encode(), 0, null, List.of()));
  }

  /** Writes a superblock, a snapshot, and a log that starts after the snapshot. */
  VsrFixture storedAfterSnapshot(
      SnapshotRef ref, long view, long lastNormalView, Entry... entries) {
    snapshot(ref);
    byte[] block = new Superblock(view, lastNormalView, false, null).encode();
    return write(new DurableWrite(0, block, 0, ref.base(), List.of(entries)));
  }

  @Override
  protected ReplicaCore newCore(Seat seat) {
    return new VsrReplica(seat, config);
  }

  VsrFixture config(VsrConfig other) {
    config = other;
    return this;
  }

  @Override
  public VsrFixture crashAndStart() {
    return withDataLoss(Memory.WHOLE).start();
  }

  @Override
  public Now now() {
    return new Now(nanos, WALL + nanos);
  }

  /** Advances the clock and fires all timers that become due. */
  VsrFixture run(long millis) {
    long until = nanos + Duration.ofMillis(millis).toNanos();
    while (core.deadlineNanos() <= until) {
      tick();
    }
    nanos = until;
    return this;
  }

  /** Requests a linearizable read and returns its ID. */
  long read() {
    return read(ReadConsistency.LINEARIZABLE);
  }

  /**
   * Makes n1 the primary of view 3. n2 reports the same log with the given commit-number. No op has
   * been acknowledged in the new view.
   */
  static VsrFixture newPrimary(VsrConfig config, long commit, long... viewsOfOrigin) {
    VsrFixture n1 = new VsrFixture().config(config).stored(3, 2, viewsOfOrigin).start();
    LogSummary log = summary(viewsOfOrigin);
    n1.receive(N2, new VsrMessage.DoViewChange(3, 2, commit, log, log.op(), List.of(), List.of()));
    return n1.persist();
  }

  /**
   * Makes n1 the primary of view 3 and commits its entire log, including the view's initial no-op,
   * so that it serves reads.
   */
  static VsrFixture servingPrimary(VsrConfig config, long... viewsOfOrigin) {
    VsrFixture n1 =
        newPrimary(config, 0, viewsOfOrigin).answerHeartbeat(N2, viewsOfOrigin.length).persist();
    return n1.answerHeartbeat(N2, viewsOfOrigin.length + 1).clearOutputs();
  }

  static VsrFixture servingPrimary(long... viewsOfOrigin) {
    return servingPrimary(VsrConfig.defaults(), viewsOfOrigin);
  }

  /** Delivers a backup's reply to the latest heartbeat, acknowledging ops up to {@code op}. */
  VsrFixture answerHeartbeat(NodeId backup, long op) {
    return answerHeartbeat(backup, lastSentTo(backup, VsrMessage.Commit.class), op);
  }

  VsrFixture answerHeartbeat(NodeId backup, VsrMessage.Commit commit, long op) {
    return receive(
        backup, new VsrMessage.CommitOk(commit.view(), op, hashOf(op), 0, commit.round(), false));
  }

  /** Delivers a backup's PrepareOk in the current view. */
  VsrFixture acknowledge(NodeId backup, long op) {
    return acknowledge(backup, op, 0);
  }

  VsrFixture acknowledge(NodeId backup, long op, long checkpoint) {
    return receive(backup, new VsrMessage.PrepareOk(status().epoch(), op, hashOf(op), checkpoint));
  }

  /** Returns the chain hash of the given op in this replica's log. */
  ChainHash hashOf(long op) {
    Entry entry = core.log().get(op);
    return entry == null ? LogBase.EMPTY.hash() : entry.hash();
  }

  /** Clears the recorded messages, commits and traces. */
  VsrFixture clearOutputs() {
    out.sent.clear();
    out.commits.clear();
    out.traces.clear();
    return this;
  }

  /** Returns true if a message of the given type was traced as ignored. */
  boolean wasIgnored(NodeId from, Class<? extends VsrMessage> kind) {
    for (Trace trace : out.traces) {
      if (trace instanceof Trace.Ignored seen
          && seen.from().equals(from)
          && seen.message().equals(kind.getSimpleName())) {
        return true;
      }
    }
    return false;
  }

  /** Returns a snapshot of a log with ops prepared in the given views. */
  static SnapshotRef snapshotOf(int sizeBytes, long... viewsOfOrigin) {
    Entry last = entries(viewsOfOrigin).getLast();
    return LogFixture.snapshotAt(last, new byte[0], sizeBytes);
  }

  /** Completes the pending writes, and any further writes that their completion triggers. */
  @Override
  public VsrFixture persist() {
    while (!out.writes.isEmpty()) {
      super.persist();
    }
    return this;
  }

  /** Returns the sent messages of the given type, and clears all recorded messages. */
  <M extends VsrMessage> List<M> drainSent(Class<M> kind) {
    List<M> found = new ArrayList<>();
    for (Outgoing each : out.sent) {
      if (kind.isInstance(each.message())) {
        found.add(kind.cast(each.message()));
      }
    }
    out.sent.clear();
    return found;
  }

  /** Returns the summary of the log that {@link #entries} creates. */
  static LogSummary summary(long... viewsOfOrigin) {
    List<LogSummary.Run> runs = new ArrayList<>();
    for (int i = 0; i < viewsOfOrigin.length; i++) {
      if (i == 0 || viewsOfOrigin[i - 1] != viewsOfOrigin[i]) {
        runs.add(new LogSummary.Run(i + 1, viewsOfOrigin[i]));
      }
    }
    List<Entry> entries = entries(viewsOfOrigin);
    ChainHash last =
        entries.isEmpty() ? LogBase.EMPTY.hash() : entries.get(entries.size() - 1).hash();
    return new LogSummary(0, 0, runs, viewsOfOrigin.length, last);
  }

  /** Returns a backup in view 1, whose primary is n2. */
  static VsrFixture backup(long... viewsOfOrigin) {
    VsrFixture n1 = new VsrFixture().stored(1, 1, viewsOfOrigin).start();
    return n1.receive(N2, commit(1, viewsOfOrigin.length, 0)).persist().clearOutputs();
  }

  /** Returns the first heartbeat of a primary. */
  static VsrMessage.Commit commit(long view, long op, long commit) {
    return new VsrMessage.Commit(view, op, commit, 0, 1, Long.MAX_VALUE, 0, 0);
  }
}
