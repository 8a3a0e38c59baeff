// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.entries;
import static io.quorate.raft.protocol.RaftFixture.reject;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Pipeline;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.sim.contract.RecordingProtocolOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests log replication (paper §5.3) and pipelining (dissertation §10.2). */
class ReplicationTest {
  private static final long[] FIGURE_7_LEADER = {1, 1, 1, 4, 4, 5, 5, 6, 6, 6};

  private static RaftConfig pipeline(int appendBytes, int messages, int batches) {
    return RaftConfig.defaults()
        .with(new Pipeline(appendBytes, messages, 1 << 20, batches, 1 << 20, 1 << 20));
  }

  /** Raft paper §5.3: a follower acknowledges entries only after they are durable. */
  @Test
  void acknowledgesOnlyDurableEntries() {
    RaftFixture follower = RaftFixture.ofThree().start();
    follower.receive(N2, append(1, 0, 0, 1, 1));
    assertThat(follower.epochs()).containsExactly(1L, 1L);
    assertThat(follower.sentTo(N2, AppendOk.class)).isEmpty();
    assertThat(follower.heldFor(N2, AppendOk.class))
        .containsExactly(new AppendOk(1, 2, 1, false, false));
    follower.persist();
    assertThat(follower.sentTo(N2, AppendOk.class))
        .containsExactly(new AppendOk(1, 2, 1, false, false));
  }

  /** Raft dissertation §10.2.1: a heartbeat is answered immediately with the last durable slot. */
  @Test
  void heartbeatDoesNotWaitForTheDisk() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    follower.receive(N2, append(1, 2, 0, 1, 1, 1)); // The write of slot 3 stays pending.
    follower.receive(N2, append(1, 3, 0, 1, 1, 1));
    assertThat(follower.sentTo(N2, AppendOk.class))
        .containsExactly(new AppendOk(1, 2, 1, false, false));
  }

  /**
   * Raft paper Figure 2, AppendEntries rule 2: reject the request if the previous entry does not
   * match.
   */
  @Test
  void rejectsAppendWithoutPreviousEntry() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    follower.receive(N2, append(1, 3, 0, 1, 1, 1, 1));
    assertThat(follower.sentTo(N2, AppendReject.class))
        .containsExactly(new AppendReject(1, 3, 2, 1, 2, 1));
    assertThat(follower.epochs()).containsExactly(1L, 1L);
  }

  /**
   * Raft paper Figure 2, rules 3 and 4: delete a conflicting entry and all that follow it, then
   * append.
   */
  @Test
  void overwritesConflictingEntries() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 2, 2, 2).start();
    follower.receive(N2, append(3, 2, 0, 1, 1, 3));
    assertThat(follower.epochs()).containsExactly(1L, 1L, 3L);
    assertThat(follower.out().writes.get(0).truncateFrom()).isEqualTo(3);
    assertThat(follower.status().durableSlot()).isEqualTo(2);
    follower.persist();
    assertThat(follower.status().durableSlot()).isEqualTo(3);
    assertThat(follower.disk().openLog().recover(null, 1).head().slot()).isEqualTo(3);
  }

  /**
   * Raft paper §5.3: an AppendEntries request that ends before the follower's last entry does not
   * truncate the later entries.
   */
  @Test
  void shorterAppendDoesNotTruncateLog() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 1, 1).start();
    follower.receive(N2, append(1, 0, 2, 0, new long[] {1, 1, 1, 1}));
    assertThat(follower.epochs()).containsExactly(1L, 1L, 1L, 1L);
    assertThat(follower.out().writes).as("no write is needed").isEmpty();
    assertThat(follower.sentTo(N2, AppendOk.class))
        .containsExactly(new AppendOk(1, 2, 1, false, false));
  }

  /** Raft paper §5.3: duplicate and reordered appends do not change the result. */
  @Test
  void appendsAreIdempotent() {
    RaftFixture follower = RaftFixture.ofThree().start();
    AppendEntries first = append(1, 0, 2, 0, new long[] {1, 1, 1});
    AppendEntries second = append(1, 2, 0, 1, 1, 1);
    follower.receive(N2, second);
    assertThat(follower.sentTo(N2, AppendReject.class)).isEmpty();
    follower.persist();
    assertThat(follower.sentTo(N2, AppendReject.class)).as("arrived out of order").hasSize(1);
    follower.receive(N2, first).receive(N2, second).receive(N2, first).persist();
    assertThat(follower.epochs()).containsExactly(1L, 1L, 1L);
    assertThat(follower.lastSentTo(N2, AppendOk.class).match()).isEqualTo(3);
    follower.receive(N2, second);
    assertThat(follower.out().writes).isEmpty();
  }

  /** A follower halts rather than truncate committed entries. */
  @Test
  void committedEntriesAreNeverTruncated() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 1).start();
    follower.receive(N2, append(1, 3, 3, 1, 1, 1));
    assertThat(follower.status().commitSlot()).isEqualTo(3);
    follower.clearOutputs().receive(N3, append(2, 1, 0, 1, 2));
    assertThat(follower.out().halts)
        .singleElement()
        .asString()
        .startsWith("other replicas have lost acknowledged writes: the entry at slot 2 of epoch 1");
    assertThat(follower.out().writes).allMatch(write -> write.truncateFrom() == 0);
  }

  /**
   * The chain hash detects logs that differ even though they have the same term at the same slot,
   * which violates the Log Matching property (Raft paper §5.3).
   */
  @Test
  void haltsOnHashMismatchInSameTerm() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    AppendEntries honest = append(1, 2, 0, 1, 1);
    AppendEntries forged =
        new AppendEntries(
            1, 2, 1, entries(1, 2).get(1).hash(), 0, 1, Long.MAX_VALUE, 0, 0, honest.entries());
    assertThatThrownBy(() -> follower.receive(N2, forged))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("same term as the leader's but a different hash");
  }

  /** Raft paper Figure 2, rule 5: commitIndex = min(leaderCommit, index of last new entry). */
  @Test
  void commitsOnlyVerifiedEntries() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 1, 1).start();
    follower.receive(N2, append(1, 2, 9, 1, 1));
    assertThat(follower.out().commits).containsExactly(2L);
    follower.receive(N2, append(1, 2, 1, 1, 1));
    assertThat(follower.out().commits).as("the commit slot never decreases").containsExactly(2L);
  }

  static Stream<Arguments> figure7() {
    return Stream.of(
        Arguments.of("a", new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6}),
        Arguments.of("b", new long[] {1, 1, 1, 4}),
        Arguments.of("c", new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6}),
        Arguments.of("d", new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7}),
        Arguments.of("e", new long[] {1, 1, 1, 4, 4, 4, 4}),
        Arguments.of("f", new long[] {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3}));
  }

  /**
   * Raft paper Figure 7: every follower's log converges to that of the leader of term 8. The leader
   * backs up a term at a time, so each conflicting term costs at most one round trip.
   */
  @ParameterizedTest(name = "follower ({0})")
  @MethodSource("figure7")
  void figure7LogsConverge(String name, long[] terms) {
    RaftFixture leader =
        RaftFixture.ofThree().log(FIGURE_7_LEADER).hardState(7, null).start().becomeLeader();
    RaftFixture follower = RaftFixture.ofThree().log(terms).hardState(7, null).start();
    int rejects = 0;
    for (int i = 0; i < 20; i++) {
      AppendEntries message = leader.persist().lastSentTo(N2, AppendEntries.class);
      follower.receive(N3, message).persist();
      List<AppendReject> rejected = follower.sentTo(N3, AppendReject.class);
      List<AppendOk> ok = follower.sentTo(N3, AppendOk.class);
      leader.clearOutputs();
      if (rejected.isEmpty()) {
        leader.receive(N2, ok.get(ok.size() - 1));
        break;
      }
      rejects++;
      leader.receive(N2, rejected.get(0));
      follower.clearOutputs();
    }
    assertThat(follower.epochs()).as(name).isEqualTo(leader.epochs());
    assertThat(follower.entry(12).hash()).isEqualTo(leader.entry(12).hash());
    assertThat(rejects).isLessThanOrEqualTo(3);
    assertThat(leader.status().peers().get(0).matchSlot()).isEqualTo(12);
  }

  /** The leader replicates a batch in parallel with its own write (dissertation §10.2.1). */
  @Test
  void replicatesBeforeLocalSync() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit().propose("x");
    assertThat(leader.lastSentTo(N2, AppendEntries.class).throughSlot()).isEqualTo(3);
    assertThat(leader.status().durableSlot()).isEqualTo(2);
  }

  /** Raft dissertation §10.2.2: the leader sends appends without waiting for replies. */
  @Test
  void pipelinesAppendsToUpToDateFollower() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    leader.propose("a").propose("b").propose("c");
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .extracting(AppendEntries::prevSlot)
        .containsExactly(2L, 3L, 4L);
    assertThat(leader.sentTo(N3, AppendEntries.class))
        .as("n3 has not answered yet and is probed with one message")
        .isEmpty();
  }

  /**
   * A new leader sends commands immediately to the followers that voted for it, without first
   * probing for their match index.
   */
  @Test
  void skipsProbingForGrantingVoters() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeader().clearOutputs();
    leader.propose("a");
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .extracting(AppendEntries::prevSlot)
        .containsExactly(2L);
    assertThat(leader.sentTo(N3, AppendEntries.class)).as("n3 has not voted").isEmpty();
    assertThat(leader.persist().status().commitSlot())
        .as("a vote is not an acknowledgement")
        .isZero();
  }

  /**
   * A follower that voted for the leader but lacks its last entry catches up after rejecting one
   * AppendEntries request.
   */
  @Test
  void laggingVoterCatchesUpAfterOneRejection() {
    RaftFixture leader = RaftFixture.ofThree().log(1, 1).start().becomeLeader();
    leader.propose("a");
    long last = leader.status().lastSlot();
    leader.clearOutputs().receive(N2, new AppendReject(2, 2, 1, 1, 1, 0));
    leader.receive(N2, new AppendReject(2, last - 1, 1, 1, 1, 0));
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .singleElement()
        .extracting(AppendEntries::prevSlot, AppendEntries::throughSlot)
        .containsExactly(1L, last);
  }

  /** Followers at the same slot share one message instance, so it is encoded only once. */
  @Test
  void followersAtSameSlotShareMessage() {
    RaftFixture leader =
        RaftFixture.ofThree().start().becomeLeaderAndCommit().acknowledge(N3, 2).clearOutputs();
    leader.propose("a");
    assertThat(leader.lastSentTo(N2, AppendEntries.class))
        .isSameAs(leader.lastSentTo(N3, AppendEntries.class));
  }

  /**
   * The leader stops sending when a follower reaches the in-flight limit, and resumes after an
   * acknowledgement.
   */
  @Test
  void limitsInFlightAppends() {
    RaftFixture leader =
        RaftFixture.ofThree().config(pipeline(1 << 20, 2, 100)).start().becomeLeaderAndCommit();
    leader.propose("a").propose("b").propose("c").propose("d");
    assertThat(leader.sentTo(N2, AppendEntries.class)).hasSize(2);
    leader.acknowledge(N2, 4);
    List<AppendEntries> sent = leader.sentTo(N2, AppendEntries.class);
    assertThat(sent).hasSize(3);
    assertThat(sent.get(2).entries()).as("queued entries are batched").hasSize(2);
  }

  /**
   * An AppendEntries request contains as many entries as the size limit allows, but always at least
   * one.
   */
  @Test
  void limitsAppendSize() {
    long[] terms = {1, 1, 1, 1, 1};
    int one = entries(terms).get(0).sizeBytes();
    RaftFixture leader =
        RaftFixture.ofThree().config(pipeline(2 * one, 64, 100)).log(terms).start().becomeLeader();
    leader.persist().clearOutputs().receive(N2, reject(2, 5, 0, 0, 0));
    assertThat(leader.lastSentTo(N2, AppendEntries.class).entries()).hasSize(2);
    leader.clearOutputs().acknowledge(N2, 2);
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .extracting(AppendEntries::prevSlot)
        .startsWith(2L, 4L);
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .allSatisfy(m -> assertThat(m.entries().size()).isBetween(1, 3));
  }

  /** The next heartbeat detects a lost append, and the leader resends the entries. */
  @Test
  void heartbeatDetectsLostAppend() {
    RaftFixture leader =
        RaftFixture.ofThree().start().becomeLeaderAndCommit().propose("lost").clearOutputs().tick();
    AppendEntries heartbeat = leader.lastSentTo(N2, AppendEntries.class);
    assertThat(heartbeat.prevSlot()).isEqualTo(3);
    leader.clearOutputs().receive(N2, reject(1, 3, 2, 1, 2));
    assertThat(leader.lastSentTo(N2, AppendEntries.class).prevSlot()).isEqualTo(2);
    assertThat(leader.status().peers().get(0).mode()).isEqualTo("probe");
    leader.acknowledge(N2, 3);
    assertThat(leader.status().peers().get(0).mode()).isEqualTo("replicate");
  }

  /**
   * Large commands must not delay heartbeats. A heartbeat whose previous slot is 0 matches every
   * log, so it may be sent ahead of queued entries. A heartbeat that checks the follower's last
   * slot must stay in order.
   */
  @Test
  void heartbeatsOvertakeLargeEntries() {
    RaftFixture leader =
        RaftFixture.ofThree().start().becomeLeaderAndCommit().propose("x".repeat(100_000));
    leader.clearOutputs().tick();
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .extracting(AppendEntries::prevSlot, AppendEntries::mayOvertake)
        .containsExactly(tuple(0L, true), tuple(3L, false));
    leader.acknowledge(N2, 3).clearOutputs().tick();
    assertThat(leader.sentTo(N2, AppendEntries.class))
        .extracting(AppendEntries::prevSlot)
        .containsExactly(3L);
  }

  /**
   * A heartbeat that arrives ahead of earlier entries is answered, but does not advance the commit
   * slot.
   */
  @Test
  void handlesHeartbeatThatOvertakesEntries() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    follower.receive(N2, append(1, 0, 3));
    assertThat(follower.sentTo(N2, AppendOk.class))
        .containsExactly(new AppendOk(1, 0, 1, false, false));
    assertThat(follower.status().commitSlot()).isZero();
    follower.receive(N2, append(1, 2, 3, 1, 1, 1)).persist();
    assertThat(follower.status().commitSlot()).isEqualTo(3);
  }

  @Test
  void staleRejectIsIgnored() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    leader.receive(N2, reject(1, 1, 0, 0, 0)).assertIgnored("AppendReject");
    leader.receive(N2, reject(1, 9, 0, 0, 0)).assertIgnored("AppendReject");
    assertThat(leader.status().peers().get(0).mode()).isEqualTo("replicate");
    leader.receive(N3, reject(1, 7, 0, 0, 0)).assertIgnored("AppendReject");
    assertThat(leader.sentTo(N3, AppendEntries.class)).isEmpty();
  }

  /** Raft paper §5.3: an idle follower learns the commit slot with the next heartbeat. */
  @Test
  void heartbeatCarriesTheCommitSlot() {
    RaftFixture leader =
        RaftFixture.ofThree()
            .start()
            .becomeLeaderAndCommit()
            .acknowledge(N3, 2)
            .clearOutputs()
            .tick();
    assertThat(leader.lastSentTo(N3, AppendEntries.class).commit()).isEqualTo(2);
    assertThat(leader.lastSentTo(N3, AppendEntries.class).entries()).isEmpty();
  }

  /** Entries evicted from memory are read from disk for a lagging follower. */
  @Test
  void oldEntriesAreLoadedForALaggingFollower() {
    RaftFixture leader =
        RaftFixture.ofThree()
            .log(1, 1, 1, 1, 1, 1)
            .withTailEntries(2)
            .start()
            .becomeLeader()
            .persist();
    leader.clearOutputs().receive(N3, reject(2, 6, 1, 1, 1));
    RecordingProtocolOutput.LoadRequest load = leader.out().loads.get(0);
    assertThat(load.from()).isEqualTo(2);
    assertThat(load.through()).isEqualTo(4);
    assertThat(leader.sentTo(N3, AppendEntries.class)).isEmpty();
    List<Entry> loaded = leader.disk().openLog().read(load.from(), load.through(), load.bytesMax());
    leader.step(new Event.Loaded(load.loadId(), loaded));
    assertThat(leader.lastSentTo(N3, AppendEntries.class).prevSlot()).isEqualTo(1);
    assertThat(leader.lastSentTo(N3, AppendEntries.class).throughSlot()).isEqualTo(4);
    leader.clearOutputs().acknowledge(N3, 4);
    assertThat(leader.lastSentTo(N3, AppendEntries.class).throughSlot()).isEqualTo(8);
    leader.step(new Event.Loaded(load.loadId(), loaded));
    assertThat(leader.out().traces).as("an obsolete read is traced").isNotEmpty();
  }

  /** The leader applies back-pressure while the number of uncommitted batches is at the limit. */
  @Test
  void appliesBackPressureAtBatchLimit() {
    RaftFixture leader =
        RaftFixture.ofThree().config(pipeline(1 << 20, 64, 3)).start().becomeLeaderAndCommit();
    assertThat(leader.isSaturated()).isFalse();
    leader.propose("a").propose("b").propose("c");
    assertThat(leader.isSaturated()).isTrue();
    leader.persist().acknowledge(N2, 4);
    assertThat(leader.isSaturated()).isFalse();
    for (int i = 0; i < 20; i++) {
      leader.propose("x" + i);
    }
    assertThat(leader.out().rejected).extracting(r -> r.code()).contains(RefusalCode.OVERLOADED);
    assertThat(leader.status().lastSlot() - leader.status().commitSlot()).isEqualTo(6);
  }

  /** A follower rejects proposals and redirects the client to the leader. */
  @Test
  void followerRefusesProposals() {
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).propose("x");
    assertThat(follower.out().rejected.get(0).code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(follower.out().rejected.get(0).leader()).isEqualTo(N2);
    assertThat(follower.isSaturated()).isFalse();
  }

  /** Consensus time is monotonic even if the leader's wall clock jumps back. */
  @Test
  void consensusTimeIsMonotonic() {
    RaftFixture leader =
        RaftFixture.ofThree().log(1, 1).start().wallNanos(5).becomeLeaderAndCommit();
    leader
        .propose("a")
        .wallNanos(RaftFixture.WALL + 1_000_000)
        .propose("b")
        .wallNanos(7)
        .propose("c");
    List<Long> times = new ArrayList<>();
    for (long slot = 1; slot <= leader.status().lastSlot(); slot++) {
      times.add(leader.entry(slot).timeNanos());
      assertThat(slot == 1 || times.get((int) slot - 1) > times.get((int) slot - 2)).isTrue();
    }
    assertThat(times).contains(RaftFixture.WALL + 1_000_000);
  }

  /** Command indexes stay consecutive even if the log contains entries without commands. */
  @Test
  void indexesAreContiguous() {
    RaftFixture leader =
        RaftFixture.ofThree().log(1, 1).start().becomeLeaderAndCommit().propose("a").propose("b");
    assertThat(leader.entry(3).firstIndex()).isEqualTo(3);
    assertThat(leader.entry(3).count()).isZero();
    assertThat(leader.entry(5).firstIndex()).isEqualTo(3);
    assertThat(leader.entry(6).firstIndex()).isEqualTo(4);
  }
}
