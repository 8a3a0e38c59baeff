// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.sim.contract.LearnerLogFixture;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that corrupt ops are replaced by copies with the same hash, and are never nacked, because
 * the replica may already have acknowledged them.
 */
public final class OpRepairTest {

  private static DoViewChange doViewChange(long normal, long... viewsOfOrigin) {
    return new DoViewChange(
        3, normal, 0, summary(viewsOfOrigin), viewsOfOrigin.length, List.of(), List.of());
  }

  /** Returns a restarted replica with three ops of view 1, of which op 2 is corrupt. */
  private static VsrFixture replicaWithCorruptOp() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1, 1);
    n1.corruptSlots(2);
    return n1.start();
  }

  private static NewState newStateWithSecondOp() {
    return new NewState(1, entries(1, 1).subList(1, 2));
  }

  private static String faultySlots(VsrFixture n1) {
    return n1.status().details().getOrDefault("faulty_slots", "none");
  }

  @Test // Any peer can supply a copy of a corrupt op, regardless of its role.
  void requestsRepairFromPeersRoundRobin() {
    VsrFixture n1 = replicaWithCorruptOp().tick();
    assertThat(n1.sentTo(N2, GetState.class)).containsExactly(new GetState(1, 2, 2));
    assertThat(n1.sentTo(N3, GetState.class)).isEmpty();
    n1.run(100);
    assertThat(n1.sentTo(N3, GetState.class)).containsExactly(new GetState(1, 2, 2));
  }

  @Test // Only an entry with the original hash can replace a corrupt op.
  void ignoresMismatchedEntry() throws CorruptEntry {
    VsrFixture n1 = replicaWithCorruptOp().tick();
    n1.receive(N3, new NewState(1, entries(0, 1).subList(1, 2)));
    byte[] frame = newStateWithSecondOp().entries().getFirst().frame().clone();
    frame[frame.length - 1] ^= 1;
    n1.receive(N2, new NewState(1, List.of(Entry.decode(frame))));
    n1.receive(N2, new NewState(1, entries(1)));
    assertThat(n1.wasIgnored(N2, NewState.class)).isTrue();
    assertThat(n1.wasIgnored(N3, NewState.class)).isTrue();
    assertThat(n1.out().writes).isEmpty();
    assertThat(faultySlots(n1)).isEqualTo("1");
  }

  @Test // An op counts as corrupt until its repair is durable.
  void repairsWithMatchingEntry() {
    VsrFixture n1 = replicaWithCorruptOp().tick().receive(N3, newStateWithSecondOp());
    assertThat(n1.out().writes.getFirst().repair())
        .extracting(Entry::hash)
        .containsExactly(newStateWithSecondOp().entries().getFirst().hash());
    assertThat(faultySlots(n1)).isEqualTo("1");
    n1.receive(N2, newStateWithSecondOp());
    assertThat(n1.out().writes).as("a duplicate is not written").hasSize(1);
    n1.persist();
    assertThat(n1.status().details())
        .containsEntry("faulty_slots", "0")
        .containsEntry("repaired_slots", "1");
    assertThat(n1.disk().openLog().read(2, 2, 1 << 20)).hasSize(1);
  }

  @Test // A corrupt op is not acknowledged unless it is known to be committed.
  void doesNotAcknowledgeCorruptOp() {
    VsrFixture n1 = replicaWithCorruptOp().receive(N2, commit(1, 3, 0));
    assertThat(n1.lastSentTo(N2, CommitOk.class).op()).isEqualTo(1);
    n1.receive(N3, newStateWithSecondOp()).persist().receive(N2, commit(1, 3, 0));
    assertThat(n1.lastSentTo(N2, CommitOk.class).op()).isEqualTo(3);
    VsrFixture committed = replicaWithCorruptOp().receive(N2, commit(1, 3, 2));
    assertThat(committed.lastSentTo(N2, CommitOk.class).op()).isEqualTo(3);
  }

  // The new primary must not report its own corrupt op as absent. Without that nack, there are too
  // few nacks to discard the op, so the view change waits.
  @Test
  void newPrimaryDoesNotNackItsCorruptOp() {
    VsrFixture n1 = new VsrFixture().stored(3, 2, 2, 2);
    n1.corruptSlots(2);
    n1.start().receive(N2, doViewChange(2, 2)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.out().traces)
        .anySatisfy(trace ->
            assertThat(trace.toString())
                .contains("no intact copy of op 2")
                .contains("not enough negative acknowledgements"));
    n1.run(140);
    assertThat(n1.status().lastSlot()).isEqualTo(2);
    assertThat(n1.sentTo(N3, StartView.class)).isEmpty();
  }

  // With n voters and a replication quorum of q, an op that n - q + 1 replicas report as absent was
  // never committed.
  @Test
  void discardsOpAfterNackQuorum() {
    VsrFixture n1 = new VsrFixture().stored(3, 2, 2, 2);
    n1.corruptSlots(2);
    n1.start().receive(N2, doViewChange(2, 2)).receive(N3, doViewChange(1));
    n1.step(new Event.Loaded(n1.out().loads.getFirst().loadId(), entries(2))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.lastSentTo(N3, StartView.class).log()).isEqualTo(summary(2));
    assertThat(faultySlots(n1)).isEqualTo("none");
  }

  @Test
  void newPrimaryRepairsLogBeforeStartView() {
    VsrFixture n1 = new VsrFixture().stored(3, 2, 2, 2);
    n1.corruptSlots(2);
    n1.start().receive(N2, doViewChange(2, 2, 2)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.sentTo(N2, GetState.class)).contains(new GetState(3, 2, 2));
    n1.receive(N2, new NewState(3, entries(2, 2).subList(1, 2)));
    assertThat(n1.sentTo(N2, StartView.class)).isEmpty();
    n1.persist();
    assertThat(n1.lastSentTo(N2, StartView.class).log()).isEqualTo(summary(2, 2));
  }

  @Test
  void repairsFromMemory() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).start();
    n1.step(new Event.Damaged(List.of(new FaultySlot(2, 1, n1.hashOf(2)))));
    assertThat(n1.out().writes.getFirst().repair())
        .extracting(Entry::hash)
        .containsExactly(newStateWithSecondOp().entries().getFirst().hash());
    n1.persist();
    assertThat(n1.sentTo(N2, GetState.class)).isEmpty();
    assertThat(n1.status().details()).containsEntry("repaired_slots", "1");
  }

  @Test // Corruption reports are ignored if they refer to entries that are not in the log.
  void ignoresStaleCorruptionReports() {
    VsrFixture n1 = new VsrFixture().stored(2, 2, 1, 2).start();
    n1.step(new Event.Damaged(List.of(new FaultySlot(2, 1, entries(1, 1).get(1).hash()))));
    n1.step(new Event.Damaged(List.of(new FaultySlot(9, 2, n1.hashOf(2)))));
    assertThat(n1.out().writes).isEmpty();
    assertThat(faultySlots(n1)).isEqualTo("none");
  }

  @Test
  void compactsCorruptOpCoveredBySnapshot() {
    VsrFixture n1 =
        replicaWithCorruptOp().receive(N2, commit(1, 3, 3)).persist().step(new Event.Applied(3));
    n1.step(new Event.SnapshotSaved(VsrFixture.snapshotOf(8, 1, 1))).run(100).persist();
    assertThat(faultySlots(n1)).isEqualTo("none");
    assertThat(n1.status().firstSlot()).isEqualTo(3);
  }

  @Test
  void doesNotServeCorruptOp() {
    VsrFixture n1 = replicaWithCorruptOp().receive(N3, new GetState(1, 2, 2));
    long load = n1.out().loads.getFirst().loadId();
    n1.step(new Event.Loaded(load, List.of()));
    assertThat(n1.sentTo(N3, NewState.class)).isEmpty();
    n1.receive(N3, new GetState(1, 3, 3));
    assertThat(n1.lastSentTo(N3, NewState.class).entries())
        .extracting(Entry::hash)
        .containsExactly(entries(1, 1, 1).get(2).hash());
  }

  @Test
  public void snapshotRestoresCorruptConfiguration() {
    SnapshotRef snapshot = LearnerLogFixture.snapshot();
    VsrFixture n1 = new VsrFixture().stored(1, 1, LearnerLogFixture.entries());
    n1.corruptSlots(2);
    n1.start().receive(N2, commit(1, 3, 3));
    assertThat(n1.status().commitSlot()).isEqualTo(3);
    assertThat(n1.out().members).doesNotContain(LearnerLogFixture.MEMBERS);
    n1.receive(N2, new StateChunk(1, snapshot, 0, new byte[4]));
    n1.step(new Event.SnapshotReceived(snapshot, 4, true));
    assertThat(n1.out().members)
        .as("members after the snapshot")
        .endsWith(LearnerLogFixture.MEMBERS);
  }

  // A corrupt configuration entry must be repaired before the view starts. Other committed ops can
  // be repaired afterwards.
  @Test
  public void doesNotStartViewWithCorruptConfiguration() {
    List<Entry> ops = LearnerLogFixture.entries();
    LogSummary log =
        new LogSummary(0, 0, List.of(new LogSummary.Run(1, 1)), 3, ops.getLast().hash());
    VsrFixture n1 = new VsrFixture().stored(3, 1, ops);
    n1.corruptSlots(2);
    n1.start().receive(N2, new DoViewChange(3, 1, 3, log, 3, List.of(), List.of())).persist();
    assertThat(n1.sentTo(N2, StartView.class)).isEmpty();
    n1.receive(N2, new NewState(3, ops.subList(1, 2))).persist().tick();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.out().members).endsWith(LearnerLogFixture.MEMBERS);
  }
}
