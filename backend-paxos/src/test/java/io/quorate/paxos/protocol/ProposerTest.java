// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static io.quorate.paxos.protocol.PaxosFixture.accept;
import static io.quorate.paxos.protocol.PaxosFixture.commandText;
import static io.quorate.paxos.protocol.PaxosFixture.entries;
import static io.quorate.paxos.protocol.PaxosFixture.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.message.PaxosMessage.RepairResponse;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.paxos.protocol.log.HardState;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests phase 1 on the proposer. */
public final class ProposerTest {
  /** Returns the response of an acceptor that knows the entries to be decided. */
  private static FetchResponse decided(long ballot, List<Entry> entries) {
    return new FetchResponse(ballot, entries, Long.MAX_VALUE);
  }

  @Test
  public void isolatedProposerDoesNotRaiseBallot() {
    PaxosFixture f = PaxosFixture.ofThree();
    long first = f.startPhase1();
    assertThat(f.advanceClock(5_000).startPhase1()).isEqualTo(first);
    assertThat(f.status().epoch()).isZero();
  }

  @Test
  public void followerReportsNewBallotOfSameLeader() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, new Heartbeat(1, 0, 0, 1, 0, 0)).persist();

    f.receive(N2, new Heartbeat(2, 0, 0, 1, 0, 0));

    assertThat(f.out().roles.getLast().epoch()).isEqualTo(2);
  }

  @Test
  public void retriesAboveBallotInNack() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, new Nack(f.startPhase1(), 7));
    assertThat(f.advanceClock(5_000).startPhase1()).isEqualTo(8);
  }

  @Test // Rule: Retry an outdated ballot at once
  public void laterAttemptRetriesOnceWithoutWaiting() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, new Nack(f.startPhase1(), 7));
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);

    f.receive(N2, new Nack(f.advanceClock(5_000).startPhase1(), 8));
    assertThat(f.status().role()).as("the role after an outdated ballot").isEqualTo(Role.CANDIDATE);
    assertThat(f.lastSentTo(N2, Prepare.class).ballot()).isEqualTo(9);

    f.receive(N2, new Nack(9, 9));
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  public void proposerWaitsForALeaderAfterAPartition() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.startPhase1();

    f.receive(N2, new Nack(f.advanceClock(5_000).startPhase1(), 7));

    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Persist before responding
  public void leadsOnlyWhenOwnPromiseIsDurable() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, f.promise(f.startPhase1()));
    assertThat(f.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(f.sentTo(N2, Accept.class)).isEmpty();
    f.persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.sentTo(N2, Accept.class)).isNotEmpty();
  }

  @Test // Rule: Propose the value with the highest ballot
  public void proposesValueWithHighestBallot() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist().advanceClock(5_000);
    long ballot = f.receive(N2, new Nack(0, 3)).startPhase1();
    f.receive(N3, f.promise(ballot, vote(1, 3, 3)));
    assertThat(f.lastSentTo(N3, Fetch.class)).isEqualTo(new Fetch(ballot, 1, 1));
    f.receive(N3, decided(ballot, entries(3))).persist();
    assertThat(commandText(f.entry(1))).isEqualTo("slot 1 of epoch 3");
  }

  @Test // Rule: Propose the value with the highest ballot
  public void ignoresValueFromLowerBallot() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(3, 1, 3)).persist().advanceClock(5_000);
    long ballot = f.startPhase1();
    f.receive(N3, f.promise(ballot, vote(1, 1, 1))).persist();
    assertThat(f.sentTo(N3, Fetch.class)).isEmpty();
    assertThat(commandText(f.entry(1))).isEqualTo("slot 1 of epoch 3");
  }

  @Test // Paxos Made Simple: a new leader first learns the decided values that it missed.
  public void learnsDecidedSlotsBeforeLeading() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist().advanceClock(5_000);
    long ballot = f.receive(N2, new Nack(0, 3)).startPhase1();
    f.receive(N3, f.promise(ballot, 3, 3)).persist();
    assertThat(f.lastSentTo(N3, Fetch.class)).isEqualTo(new Fetch(ballot, 1, 3));
    f.receive(N3, decided(ballot, entries(2, 2))).persist();
    assertThat(f.lastSentTo(N3, Fetch.class)).isEqualTo(new Fetch(ballot, 3, 3));
    f.receive(N3, decided(ballot, entries(2, 2, 3).subList(2, 3))).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.out().commits).containsExactly(2L, 3L);
    assertThat(f.epochs()).startsWith(2L, 2L, 3L, ballot);
  }

  @Test
  public void repeatedFetchResponseCausesNoFurtherFetch() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist().advanceClock(5_000);
    long ballot = f.receive(N2, new Nack(0, 3)).startPhase1();
    f.receive(N3, f.promise(ballot, 3, 3)).persist();
    f.receive(N3, decided(ballot, entries(2, 2))).persist();
    int before = f.sentTo(N3, Fetch.class).size();
    for (int i = 0; i < 5; i++) {
      f.receive(N3, decided(ballot, entries(2, 2))).persist();
      f.receive(N3, decided(ballot, List.of())).persist();
    }
    assertThat(f.sentTo(N3, Fetch.class).size() - before).as("further requests").isZero();
  }

  @Test
  public void timerFetchesAgainAfterAnEmptyResponse() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist().advanceClock(5_000);
    long ballot = f.receive(N2, new Nack(0, 3)).startPhase1();
    f.receive(N3, f.promise(ballot, vote(1, 3, 3)));
    f.receive(N3, decided(ballot, List.of()));
    int before = f.sentTo(N3, Fetch.class).size();
    f.advanceClock(100).tick();
    assertThat(f.sentTo(N3, Fetch.class)).hasSize(before + 1);
    f.receive(N3, decided(ballot, entries(3))).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // Rule: Fill gaps with no-ops
  public void fillsGapWithNoOp() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist();
    f.receive(N2, accept(1, 3, 1, 1, 1)).persist().advanceClock(5_000);
    f.receive(N3, f.promise(f.startPhase1())).persist();
    assertThat(f.entry(2).kind()).isEqualTo(EntryKind.TAKEOVER);
    assertThat(f.entry(3).kind())
        .as("slot 3 links to the lost value")
        .isEqualTo(EntryKind.TAKEOVER);
  }

  @Test // Rule: Make the quorums of both phases intersect
  public void smallerAcceptQuorumRequiresMorePromises() {
    PaxosConfig two = PaxosConfig.defaults().withAcceptQuorum(2);
    PaxosFixture f = PaxosFixture.ofGroup(5).config(two).start();
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot)).receive(N3, f.promise(ballot)).persist();
    assertThat(f.status().role()).as("three of five promises").isEqualTo(Role.CANDIDATE);
    f.receive(NodeId.of("n4"), f.promise(ballot)).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    f.receiveAccepted(N2, f.status().lastSlot());
    assertThat(f.status().commitSlot())
        .as("two votes are a quorum")
        .isEqualTo(f.status().lastSlot());
  }

  @Test // Rule: Require a phase 1 quorum in every active configuration
  public void preparesVotersOfAcceptedConfiguration() {
    NodeId n4 = NodeId.of("n4");
    NodeId n5 = NodeId.of("n5");
    Configuration others = Configuration.ofVoters(List.of(PaxosFixture.N1, n4, n5));
    Entry change =
        Entry.control(EntryKind.CONFIGURATION, 1, 1, 1, 1, ChainHash.ROOT, others.encode());
    PaxosFixture f = PaxosFixture.ofThree();
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, vote(1, 1, 1)));
    f.receive(N2, decided(ballot, List.of(change))).persist();
    assertThat(f.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(f.lastSentTo(n4, Prepare.class).ballot()).isEqualTo(ballot);
    f.receive(n4, f.promise(ballot, vote(1, 1, 1))).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // Rule: Discard only entries that never reached a quorum
  public void discardsCorruptValueThatNoQuorumAccepted() {
    PaxosFixture f = PaxosFixture.ofThree();
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, new Vote(1, 1, 1, false))).persist();
    assertThat(f.status().role()).as("n3 may have a copy").isEqualTo(Role.CANDIDATE);
    f.receive(N3, f.promise(ballot)).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(1).kind()).isEqualTo(EntryKind.TAKEOVER);
  }

  @Test
  public void renewsSessionsAgainIfTheTimeJumpsBeforeItLeads() {
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, f.promise(f.startPhase1()));
    assertThat(f.status().role()).isEqualTo(Role.CANDIDATE);
    long jumped = f.now().wallNanos() + 90_000_000_000L;

    f.wallNanos(jumped).persist().persist();

    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(3).kind()).isEqualTo(EntryKind.TAKEOVER);
    assertThat(f.entry(3).timeNanos()).isEqualTo(jumped);
  }

  @Test
  public void leaderStepsDownIfNoAcceptorRepairsAnUndecidedEntry() {
    PaxosFixture f = leaderWithDamagedFirstSlot();

    answerHeartbeats(f);

    assertThat(f.status().role()).as("the role of the blocked leader").isEqualTo(Role.FOLLOWER);
    assertThat(f.status().roleReason()).contains("undecided slot 1");
    long ballot = f.advanceClock(10_000).startPhase1();
    f.receive(N2, f.promise(ballot)).receive(N3, f.promise(ballot)).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(1).kind()).isEqualTo(EntryKind.TAKEOVER);
  }

  @Test
  public void leaderStaysIfAnAcceptorRepairsAnUndecidedEntry() {
    PaxosFixture f = leaderWithDamagedFirstSlot().advanceClock(100).tick();

    f.receive(N3, new RepairResponse(f.status().epoch(), 0, entries(1))).persist();
    answerHeartbeats(f);

    assertThat(f.status().role()).isEqualTo(Role.LEADER);
  }

  private static PaxosFixture leaderWithDamagedFirstSlot() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    var damaged = new FaultySlot(1, 1, f.entry(1).hash());
    f.withTailEntries(1).start().advanceClock(5_000).becomeLeader();
    return f.step(new Event.Damaged(List.of(damaged)));
  }

  private static void answerHeartbeats(PaxosFixture f) {
    for (int i = 0; i < 100 && f.status().role() == Role.LEADER; i++) {
      long round = f.lastSentTo(N2, Heartbeat.class).round();
      f.receive(N2, new Accepted(f.status().epoch(), 0, List.of(), round, false));
      f.advanceClock(50).tick().persist();
    }
  }

  @Test
  public void loadsPredecessorToReplaceCorruptValue() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    Entry first = f.entry(1);
    f.corruptSlots(2).start();
    long ballot = f.advanceClock(5_000).startPhase1();
    f.receive(N2, f.promise(ballot)).receive(N3, f.promise(ballot));
    assertThat(f.out().loads).as("the read of slot 1").hasSize(1);
    assertThat(HardState.decode(f.out().writes.getLast().hardState()).promisedTo())
        .as("the owner of the aborted ballot")
        .isNull();

    f.persist().step(new Event.Loaded(f.out().loads.getFirst().loadId(), List.of(first)));
    ballot = f.advanceClock(5_000).startPhase1();
    f.receive(N2, f.promise(ballot)).receive(N3, f.promise(ballot)).persist();

    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(2).kind()).isEqualTo(EntryKind.TAKEOVER);
    assertThat(f.entry(2).parentHash()).isEqualTo(first.hash());
  }

  @Test
  public void appendsNoOpAfterEvictedDecidedSlot() {
    PaxosConfig tiny =
        PaxosConfig.defaults().with(new PaxosConfig.Pipeline(1 << 20, 0, 32, 16L << 20, 1));
    PaxosFixture f =
        PaxosFixture.ofGroup(3).config(tiny).start().receive(N2, accept(1, 1, 1, 1, 1));
    f.persist()
        .receive(N2, new Heartbeat(1, 3, 2, 1, Long.MAX_VALUE, 0))
        .persist()
        .advanceClock(500);
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, 2, 1, vote(3, 2, 2)));
    f.receive(N2, decided(ballot, entries(1, 2, 2).subList(2, 3))).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(3).kind()).isEqualTo(EntryKind.TAKEOVER);
    assertThat(f.entry(3).epoch()).isEqualTo(ballot);
  }

  @Test // Rule: Require only the new voters for the final configuration
  public void finalConfigurationNeedsOnlyNewVoters() {
    PaxosFixture f = PaxosFixture.ofGroup(2).start().becomeLeader();
    f.receiveAccepted(N2, f.status().lastSlot());
    ChangeRequest removal = new ChangeRequest(new MemberChange.Remove(N2), null, true);
    f.step(new Event.Admin(1, new AdminCommand.ChangeMembers(removal)));
    while (Configuration.decode(f.entry(f.status().lastSlot()).body()).has(N2)) {
      f.persist().receiveAccepted(N2, f.status().lastSlot());
    }

    f.persist().start().tick().persist();

    assertThat(f.status().role()).as("n2 has stopped").isEqualTo(Role.LEADER);
    assertThat(f.status().commitSlot()).isEqualTo(f.status().lastSlot());
  }

  @Test // Rule: Fill gaps with no-ops
  public void discardsMembershipChangeAfterGap() {
    byte[] members = Configuration.ofVoters(List.of(PaxosFixture.N1, N2)).encode();
    ChainHash lost = PaxosFixture.entries(1).getFirst().hash();
    Entry change = Entry.control(EntryKind.CONFIGURATION, 2, 1, 2, 1, lost, members);
    PaxosFixture f = PaxosFixture.ofThree();
    long ballot = f.startPhase1();

    f.receive(N2, f.promise(ballot, vote(2, 1, 1)));
    f.receive(N2, decided(ballot, List.of(change))).persist();

    assertThat(f.entry(2).kind()).isEqualTo(EntryKind.TAKEOVER);
  }

  // A replica must choose a ballot above those of the lagging proposers that it rejected. Otherwise
  // they would keep preempting the only replica that can lead.
  @Test
  public void exceedsBallotOfRejectedLaggingProposer() {
    long[] epochs = LongStream.generate(() -> 1).limit(1_100).toArray();
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, epochs)).persist();
    f.receive(N2, new Heartbeat(1, 1_100, 1_100, 1, Long.MAX_VALUE, 0))
        .persist()
        .advanceClock(5_000)
        .startPhase1();

    f.receive(N3, new Prepare(9, 0, 0, false, 0));

    assertThat(f.advanceClock(5_000).startPhase1())
        .as("must exceed the ballot requested by n3")
        .isEqualTo(10);
  }

  @Test // Rule: Commit a fetched entry only if its sender has committed it
  public void promiseFromOtherAcceptorDoesNotCommitFetchedEntries() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, new Nack(0, 2));
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, vote(1, 1, 1)));
    assertThat(f.lastSentTo(N2, Fetch.class)).isEqualTo(new Fetch(ballot, 1, 1));

    f.receive(N3, f.promise(ballot, 1, 2));
    f.receive(N2, decided(ballot, entries(1))).persist();
    assertThat(f.out().commits).as("the vote of n2 is not the decided value").isEmpty();

    f.receive(N3, decided(ballot, entries(2))).persist();
    assertThat(f.out().commits).containsExactly(1L);
    assertThat(commandText(f.entry(1))).isEqualTo("slot 1 of epoch 2");
  }

  @Test // Rule: Commit a fetched entry only if its sender has committed it
  public void duplicatePromiseDoesNotCommitFetchedEntries() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, new Nack(0, 2));
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, vote(1, 1, 1)));

    f.receive(N2, f.promise(ballot, 1, 2));
    f.receive(N2, decided(ballot, entries(1))).persist();

    assertThat(f.out().commits).as("n2 sent this before it learned slot 1").isEmpty();
  }

  @Test // Rule: Discard values that break the hash chain
  public void discardsStaleValueAfterGap() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 3, 1, 1, 1)).persist();
    f.receive(N3, accept(2, 1, 1, 2)).receive(N3, new Heartbeat(2, 2, 2, 1, Long.MAX_VALUE, 0));

    long ballot = f.persist().advanceClock(5_000).startPhase1();
    f.receive(N3, f.promise(ballot, 2, 2)).persist();

    assertThat(f.status().role()).isEqualTo(Role.LEADER);
    assertThat(f.entry(3).kind()).as("stale value after the gap").isEqualTo(EntryKind.TAKEOVER);
  }

  @Test // Rule: Discard values that break the hash chain
  public void keepsValueAfterGapFilledByOtherAcceptor() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 3, 1, 1, 1)).persist().advanceClock(5_000);
    long ballot = f.startPhase1();

    f.receive(N3, f.promise(ballot, vote(1, 1, 1), vote(2, 1, 1)));
    f.receive(N3, decided(ballot, entries(1, 1))).persist();

    assertThat(f.entry(3).hash()).isEqualTo(entries(1, 1, 1).getLast().hash());
  }

  @Test // Rule: Discard values that break the hash chain
  public void doesNotWaitForCorruptValueAfterGap() {
    PaxosFixture f = PaxosFixture.ofThree();

    f.receive(N2, f.promise(f.startPhase1(), new Vote(2, 1, 1, false))).persist();

    assertThat(f.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // Rule: Require a phase 1 quorum in every active configuration
  public void preparesVotersOfSnapshotReceivedInPhase1() {
    NodeId n4 = NodeId.of("n4");
    Configuration next = Configuration.ofVoters(List.of(PaxosFixture.N1, n4, NodeId.of("n5")));
    SnapshotRef snapshot = PaxosFixture.snapshot(entries(1, 1, 1).getLast(), next);
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, new SnapshotChunk(1, snapshot, 0, new byte[4]));
    long ballot = f.persist().advanceClock(5_000).startPhase1();

    f.step(new Event.SnapshotReceived(snapshot, 4, true)).persist();
    f.receive(N3, f.promise(ballot)).persist();
    assertThat(f.status().role()).as("n3 is no longer a voter").isEqualTo(Role.CANDIDATE);

    f.receive(n4, f.promise(ballot, 3, 1)).persist();
    assertThat(f.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // Rule: Reject earlier leaders after learning committed entries
  public void rejectsDeposedLeaderAfterLearningLaterCommit() {
    // The leader of ballot 3 has committed entries from ballot 1 that the leader of ballot 2 never
    // received.
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, new Prepare(2, 0, 0, false, 0)).persist();
    long ballot = f.receive(N3, new Nack(0, 3)).advanceClock(5_000).startPhase1();
    f.receive(N3, f.promise(ballot, 3, 3));
    f.receive(N3, decided(ballot, entries(1, 1))).persist();
    assertThat(f.status().commitSlot()).isEqualTo(2);

    f.receive(N2, new Heartbeat(2, 1, 0, 1, Long.MAX_VALUE, 0))
        .receive(N2, accept(2, 1, 2))
        .persist();

    assertThat(f.sentTo(N2, Accepted.class)).as("slots that n2 never proposed").isEmpty();
    assertThat(f.sentTo(N2, Nack.class)).containsExactly(new Nack(2, 3), new Nack(2, 3));
  }

  @Test // Rule: Commit a fetched entry only if its sender has committed it
  public void doesNotCommitEntriesFetchedForEarlierAttempt() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, new Nack(0, 2));
    long ballot = f.startPhase1();
    f.receive(N2, f.promise(ballot, vote(1, 1, 1)));
    assertThat(f.advanceClock(5_000).startPhase1()).isEqualTo(ballot);

    f.receive(N2, f.promise(ballot, 1, 2));
    f.receive(N2, new FetchResponse(ballot, entries(1), 0)).persist();
    assertThat(f.out().commits).as("a vote fetched for the earlier attempt").isEmpty();

    f.receive(N2, new FetchResponse(ballot, entries(2), 1)).persist();
    assertThat(f.out().commits).containsExactly(1L);
  }

  @Test // Rule: Ignore promises from earlier phase 1 attempts
  public void reportsAbandonedBallotToRecoveringReplica() {
    Heartbeat heartbeat = new Heartbeat(1, 0, 0, 1, Long.MAX_VALUE, 0);
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, heartbeat).persist().advanceClock(5_000);
    long ballot = f.startPhase1();

    f.receive(N2, heartbeat).receive(N3, new RecoveryRequest(1, 42));

    assertThat(f.lastSentTo(N3, RecoveryResponse.class))
        .isEqualTo(new RecoveryResponse(ballot, 42, -1));
  }

  @Test // Rule: Allow only voters to become leader
  public void removedProposerDoesNotBecomeLeader() {
    Configuration three = Configuration.ofVoters(List.of(PaxosFixture.N1, N2, N3));
    Configuration joint =
        jointConfiguration(
            MembershipChangeRules.firstStep(three, new MemberChange.Remove(PaxosFixture.N1)));
    Entry begin = configurationEntry(1, ChainHash.ROOT, joint);
    Entry end = configurationEntry(2, begin.hash(), MembershipChangeRules.leaveJoint(joint));
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, new Accept(1, 0, 0, List.of(begin))).persist();
    long ballot = f.advanceClock(5_000).startPhase1();

    f.receive(N2, f.promise(ballot, vote(1, 1, 1), vote(2, 1, 1))).receive(N3, f.promise(ballot));
    f.receive(N2, decided(ballot, List.of(end))).persist();

    assertThat(f.status().role()).as("n3 may have recovered without n1").isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Allow only voters to become leader
  public void memberWithOverwrittenPromotionDoesNotBecomeLeader() {
    Configuration others = Configuration.ofVoters(List.of(N2, N3, NodeId.of("n4")));
    Configuration joining =
        MembershipChangeRules.firstStep(
            others, new MemberChange.Add(PaxosFixture.N1, "n1:1", false));
    Entry add = configurationEntry(1, ChainHash.ROOT, joining);
    Entry promotion = configurationEntry(2, add.hash(), jointConfiguration(joining));
    Entry noOp = Entry.control(EntryKind.TAKEOVER, 2, 2, 1, 1, add.hash(), new byte[0]);
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, new Accept(1, 0, 1, List.of(add, promotion)));
    long ballot = f.persist().receive(N3, new Nack(0, 2)).advanceClock(5_000).startPhase1();

    f.receive(N2, f.promise(ballot)).receive(N3, f.promise(ballot, vote(2, 2, 2)));
    f.receive(N3, decided(ballot, List.of(noOp))).persist();

    assertThat(f.status().role()).as("a leader never promotes itself").isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Discard values that break the hash chain
  public void doesNotWaitForOwnEntryAfterReplacingItsPredecessor() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N3, accept(1, 1, 1, 1, 1)).persist();
    f.withTailEntries(1).crashAndStart();
    long ballot = f.receive(N2, new Nack(0, 2)).advanceClock(5_000).startPhase1();
    f.receive(N2, f.promise(ballot, vote(1, 2, 2)));
    f.receive(N2, new FetchResponse(ballot, entries(2), 0)).persist();
    assertThat(f.status().role())
        .as("slot 2 is only on disk, and n3 is down")
        .isEqualTo(Role.LEADER);
  }

  private static Configuration jointConfiguration(Configuration begun) {
    return Objects.requireNonNull(MembershipChangeRules.next(begun, node -> true));
  }

  private static Entry configurationEntry(long slot, ChainHash parent, Configuration members) {
    return Entry.control(EntryKind.CONFIGURATION, slot, 1, 1, 1, parent, members.encode());
  }
}
