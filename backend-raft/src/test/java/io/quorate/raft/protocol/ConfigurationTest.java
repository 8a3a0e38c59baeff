// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.withConfiguration;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.EntryKind;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.PreVote;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests configuration entries in the log (dissertation §4.1; paper §5.2, §5.3). */
class ConfigurationTest {
  private static final NodeId N4 = NodeId.of("n4");
  private static final NodeId N5 = NodeId.of("n5");
  private static final Configuration FIVE =
      Configuration.ofVoters(
          List.of(NodeId.of("n5"), NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"), N4));

  /** Only the first leader writes the initial configuration to the log. */
  @Test
  void firstLeaderRecordsTheConfiguration() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeader();
    assertThat(leader.entry(2).kind()).isEqualTo(EntryKind.CONFIGURATION);
    assertThat(Configuration.decode(leader.entry(2).body()).voters())
        .containsExactly(NodeId.of("n1"), N2, N3);
    RaftFixture next = RaftFixture.ofThree().start();
    next.receive(
        N2,
        new AppendEntries(
            1,
            0,
            0,
            ChainHash.ROOT,
            0,
            0,
            Long.MAX_VALUE,
            0,
            0,
            List.of(leader.entry(1), leader.entry(2))));
    next.persist().becomeLeader();
    assertThat(next.status().lastSlot()).isEqualTo(3);
  }

  /**
   * Raft dissertation §4.1: the latest configuration in the log applies, even if it is uncommitted.
   */
  @Test
  void usesLatestConfigurationInLog() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(
        N2,
        new AppendEntries(
            1, 0, 0, ChainHash.ROOT, 0, 0, Long.MAX_VALUE, 0, 0, withConfiguration(2, FIVE, 1, 1)));
    replica.persist().tick();
    assertThat(replica.sentTo(N5, PreVote.class)).hasSize(1);
  }

  /**
   * Raft dissertation §4.1: truncating a configuration entry restores the previous configuration.
   */
  @Test
  void truncationRollsTheConfigurationBack() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(
        N2,
        new AppendEntries(
            1, 0, 0, ChainHash.ROOT, 0, 0, Long.MAX_VALUE, 0, 0, withConfiguration(2, FIVE, 1, 1)));
    replica.receive(N3, append(2, 0, 0, 2)).persist().clearOutputs().tick();
    assertThat(replica.sentTo(N5, PreVote.class)).isEmpty();
    assertThat(replica.sentTo(N2, PreVote.class)).hasSize(1);
  }

  @Test
  void restoresConfigurationAfterRestart() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(
        N2,
        new AppendEntries(
            1, 0, 0, ChainHash.ROOT, 0, 0, Long.MAX_VALUE, 0, 0, withConfiguration(2, FIVE, 1, 1)));
    replica.persist().crashAndStart().tick();
    assertThat(replica.sentTo(N4, PreVote.class)).hasSize(1);
  }

  /** A snapshot's configuration replaces all earlier configurations. */
  @Test
  void snapshotReplacesConfigurationHistory() {
    Configuration seat = Configuration.ofVoters(List.of(N2));
    ConfigurationHistory history = new ConfigurationHistory(seat);
    assertThat(history.isRecorded()).isFalse();
    history.append(withConfiguration(2, FIVE, 1, 1).get(1));
    history.rebase(7, new byte[0]);
    assertThat(history.current()).isEqualTo(FIVE);
    history.rebase(9, seat.encode());
    assertThat(history.current()).isEqualTo(seat);
    history.truncateFrom(8);
    assertThat(history.current()).isEqualTo(seat);
    assertThat(history.isRecorded()).isTrue();
  }
}
