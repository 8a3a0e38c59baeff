// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.DurableWrite;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that committed entries cannot be truncated after a restart, because the commit slot is
 * persisted.
 */
public final class CommitMarkerRestartTest {
  /** Committed entries cannot be truncated after a restart, even before they are applied again. */
  @Test
  public void doesNotTruncateCommittedEntriesAfterRestart() {
    RaftFixture follower = withCommitMarker(2).crashAndStart();
    assertThat(follower.status().commitSlot()).isZero();
    follower.clearOutputs().receive(N3, append(2, 1, 0, 1, 2));
    assertThat(follower.out().halts).hasSize(1);
    assertThat(follower.out().writes).allMatch(write -> write.truncateFrom() == 0);

    RaftFixture other = withCommitMarker(2).crashAndStart();
    other.receive(N3, append(2, 2, 0, 1, 1, 2));
    assertThat(other.out().halts).as("slot 3 was not committed").isEmpty();
    assertThat(other.status().lastSlot()).isEqualTo(3);
  }

  /**
   * If the log ends before the commit marker, entries have been lost, so the replica must start
   * recovery.
   */
  @Test
  public void missingCommittedEntriesTriggerRecovery() {
    RaftFixture replica = withCommitMarker(3).write(new DurableWrite(0, null, 3, null, List.of()));
    replica.crashAndStart();
    assertThat(replica.status().role()).isEqualTo(Role.RECOVERING);
  }

  /** Returns a follower with three entries that has persisted a commit slot. */
  private static RaftFixture withCommitMarker(long commit) {
    var heartbeat = append(1, 3, commit, 1, 1, 1);
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 1).start();
    return follower.receive(N2, heartbeat).advanceClock(50).receive(N2, heartbeat).persist();
  }
}
