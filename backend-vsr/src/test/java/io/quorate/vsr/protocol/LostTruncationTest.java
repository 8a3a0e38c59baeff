// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.Role;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.LogStore;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.protocol.log.Superblock;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests recovery when the disk loses recent log writes but keeps the latest superblock, so that
 * truncated ops reappear in the log.
 */
public final class LostTruncationTest {
  private static final long[] LOG_OF_VIEW_4 = {1, 2, 2, 2};

  /**
   * Returns a replica that committed the log of view 4 and then lost writes, so that its log has
   * reverted to three ops of view 1.
   */
  private static VsrFixture replicaWithRevertedLog() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1, 1);
    LogSummary target = summary(LOG_OF_VIEW_4).suffixAfter(1);
    byte[] superblock = new Superblock(4, 4, false, target).encode();
    LogStore store = n1.disk().openLog();
    store.recover(null, 1);
    store.write(List.of(new DurableWrite(2, superblock, List.of(), 0, null, List.of(), 3)));
    return n1.uncertainHead();
  }

  @Test
  public void discardsTargetThatConflictsWithLog() {
    VsrFixture n1 = replicaWithRevertedLog();
    assertThatCode(n1::start).doesNotThrowAnyException();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    recover(n1.persist());
  }

  /**
   * The stored commit marker must still be ignored after a second restart. By then, the log store
   * no longer reports lost writes, and the marker points to an op that exists in the log.
   */
  @Test
  public void ignoresCommitMarkerAfterSecondRestart() {
    recover(replicaWithRevertedLog().start().persist().crashAndStart());
  }

  private static void recover(VsrFixture n1) {
    n1.receive(N2, new Commit(4, 4, 4, 0, 1, Long.MAX_VALUE, 0, 0)).persist();
    assertThat(n1.out().commits).isEmpty();
    long nonce = n1.lastSentTo(N2, RequestStartView.class).nonce();
    n1.receive(N2, new StartView(4, 4, summary(LOG_OF_VIEW_4), nonce)).persist();
    n1.receive(N2, new NewState(4, entries(LOG_OF_VIEW_4).subList(1, 4))).persist();
    assertThat(n1.epochs()).as("the primary's log").containsExactly(1L, 2L, 2L, 2L);
    assertThat(n1.status().commitSlot()).isEqualTo(4);
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /**
   * A primary that has lost writes must not send ops in its own view, because the backups still
   * trust it and would commit them without verification.
   */
  @Test
  public void recoveringPrimarySendsNoOpsInItsOwnView() {
    VsrFixture n1 = new VsrFixture().stored(3, 3, 1, 1, 1).uncertainHead().start().persist();
    n1.receive(N2, new GetState(3, 2, Long.MAX_VALUE)).persist();
    assertThat(n1.sentTo(N2, NewState.class)).as("previously truncated ops").isEmpty();
  }

  /**
   * A primary that has lost writes may send ops once it is in a later view, because receivers then
   * verify each op. This is necessary because it may have the only intact copy.
   */
  @Test
  void recoveringPrimarySendsOpsInLaterView() {
    VsrFixture n1 = new VsrFixture().stored(3, 3, 1, 1, 1).uncertainHead().start().persist();
    n1.receive(N3, new GetState(4, 2, 2)).persist();
    assertThat(n1.lastSentTo(N3, NewState.class).entries()).hasSize(1);
  }
}
