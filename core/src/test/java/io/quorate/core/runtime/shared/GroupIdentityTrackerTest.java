// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.batch.Batcher;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.session.GroupIdRecords;
import io.quorate.core.session.GroupMetadata;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class GroupIdentityTrackerTest {

  /**
   * A leader on an earlier release lets a client close the reserved session that holds the group
   * id. The same id must then be proposed again.
   */
  @Test
  void proposesTheSameIdAgainAfterItsRowWasClosed() {
    GroupIdentity id = GroupIdentity.of(100);
    Batcher batcher = new Batcher(1 << 10, 10);
    GroupIdentityTracker tracker =
        new GroupIdentityTracker(
            Membership.unknown(NodeId.of("n1"), 200),
            new StartupReplay(0, 0),
            batcher,
            new HaltController(new ReplicaObserver() {}, (role, why) -> {}));
    tracker.onApplied(new GroupIdRecords(id, List.of(id), List.of(1L)));

    tracker.onApplied(GroupIdRecords.NONE);
    tracker.proposeIfMissing();

    Entry entry = Objects.requireNonNull(batcher.pollBatch()).seal(1, 1, 1, 0, ChainHash.ROOT);
    assertThat(entry.body()).containsSequence(GroupMetadata.groupIdProposal(id));
  }
}
