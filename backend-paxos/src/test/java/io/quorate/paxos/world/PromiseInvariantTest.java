// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.protocol.log.HardState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PromiseInvariantTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final Promise PROMISE = new Promise(2, 0, 0, List.of(), 0);

  private final PromiseInvariant invariant = new PromiseInvariant(0);

  @BeforeEach
  void n2ForgetsItsPromise() {
    byte[] members = Configuration.ofVoters(List.of(N1, N2, N3)).encode();
    invariant.onCommitted(
        N1, Entry.control(EntryKind.CONFIGURATION, 1, 1, 1, 0, ChainHash.ROOT, members));
    invariant.onLeave(N2, N1, PROMISE);
    invariant.onPromise(N2, N3, new Accepted(1, 0, List.of(), 0, false), HardState.NONE.encode());
  }

  @Test
  void lostPromiseMustNotCompleteTheQuorum() {
    invariant.onEvent(N1, new Event.Received(N2, PROMISE));

    assertThatThrownBy(this::lead).hasMessageContaining("lost promises: [n2]");
  }

  @Test
  void lostPromiseMayArriveAfterTheElection() {
    invariant.onEvent(N1, new Event.Received(N3, PROMISE));
    lead();
    invariant.onEvent(N1, new Event.Received(N2, PROMISE));

    assertThatCode(this::lead).doesNotThrowAnyException();
  }

  private void lead() {
    invariant.onLeave(N1, N3, new Heartbeat(2, 1, 1, 1, 0, 0));
  }
}
