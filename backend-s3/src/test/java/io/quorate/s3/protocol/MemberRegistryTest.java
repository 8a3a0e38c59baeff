// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.layout.TestObjects.intact;
import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.s3.layout.MemberRegistration;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how member registrations are created, replaced and deleted. */
public class MemberRegistryTest {
  private static final Duration MEMBER_TIMEOUT = S3TestHarness.CONFIG.members().forgetAfter();

  private final S3TestHarness harness = new S3TestHarness(A, B, C);

  @BeforeEach
  void startLeader() {
    startAt(A, "a:1");
    assertThat(harness.running.get(A).isLeader()).isTrue();
  }

  private MemberRegistration registration(NodeId node) {
    String key = harness.keys.node(node);
    return intact(() ->
        MemberRegistration.decode(key, harness.root().group(), node, harness.bucket.get(key)));
  }

  private void startAt(NodeId node, String address) {
    harness.addresses.put(node, address);
    harness.start(node);
    harness.run(Duration.ofSeconds(2));
  }

  @Test
  void restartReplacesRegistration() {
    startAt(B, "b:1");
    assertThat(registration(B).address()).isEqualTo("b:1");

    startAt(B, "b:2");
    assertThat(registration(B).address()).isEqualTo("b:2");
  }

  @Test
  void replicaOverwritesItsCorruptRegistration() {
    harness.addresses.put(B, "b:1");
    harness.bucket.put(harness.keys.node(B), new byte[100]);
    assertThat(harness.start(B)).isNotNull();
    harness.run(Duration.ofSeconds(5));
    assertThat(registration(B).address()).isEqualTo("b:1");
  }

  /**
   * Member discovery must complete even if at least one response is lost each time the
   * registrations are read.
   */
  @Test
  void discoversAllMembersDespiteLostResponses() {
    for (int i = 1; i <= 30; i++) {
      NodeId node = NodeId.of("m" + i);
      MemberRegistration one = new MemberRegistration(node, "m:" + i, new UUID(0, i));
      harness.bucket.put(harness.keys.node(node), one.encode(harness.root().group()));
    }
    harness.dropResponseEvery = 4;
    S3TestHarness.TestReplica a = harness.running.get(A);
    harness.run(S3TestHarness.CONFIG.members().interval().plusSeconds(30));
    a.wait(S3TestHarness.CONFIG.timing().failureTimeout());
    assertThat(a.out.sent).extracting(Outgoing::to).contains(NodeId.of("m1"), NodeId.of("m30"));
  }

  /** Time during which the leader was paused must not count towards the expiry of other members. */
  @Test
  void pausedLeaderExpiresNoMembers() {
    startAt(B, "b:1");
    harness.advance(MEMBER_TIMEOUT.multipliedBy(2));
    S3TestHarness.TestReplica a = harness.running.get(A);
    a.step(Event.Tick.INSTANCE);
    assertThat(a.hasPending(ObjectRequest.Delete.class, "nodes/")).isFalse();
  }

  /** The garbage collector must not take a registration for a log object or a snapshot. */
  @Test
  void registrationKeysAreDistinctFromDataKeys() {
    assertThat(harness.keys.parse(harness.keys.node(B))).isNull();
    assertThat(harness.keys.parseRegistrationKey(harness.keys.node(B))).isEqualTo(B);
    assertThat(harness.keys.parseRegistrationKey(harness.keys.root())).isNull();
    assertThat(harness.keys.parseRegistrationKey(harness.keys.nodes() + "not/a name")).isNull();
  }

  /** Every replica has a new name, and is killed a second after it has become the leader. */
  @Test
  void groupThatScalesToZeroLeavesNoGarbage() {
    for (int start = 100; start < 200; start++) {
      harness.running.clear();
      NodeId node = NodeId.of("task-" + start);
      harness.addresses.put(node, "task:" + start);
      S3TestHarness.TestReplica replica = harness.start(node);
      harness.run(Duration.ofMillis(3500));
      assertThat(replica.isLeader()).as("%s leads", node).isTrue();
      harness.run(Duration.ofSeconds(1));
    }
    assertThat(harness.bucket.keys()).filteredOn(key -> key.contains("/nodes/")).hasSize(1);
    // An old epoch keeps only its takeover entry and the fence marker that ends it.
    for (int epoch = 1; epoch < 92; epoch++) {
      assertThat(harness.bucket.has(harness.keys.slot(epoch, epoch + 2))).isFalse();
    }
  }

  @Test
  void restartedGroupKeepsTheRegistrationsOfRunningReplicas() {
    harness.running.clear();
    for (String name : List.of("x", "y", "z")) {
      harness.addresses.put(NodeId.of(name), name + ":1");
      assertThat(harness.start(NodeId.of(name))).isNotNull();
    }
    harness.run(Duration.ofSeconds(20));
    assertThat(harness.bucket.executed)
        .filteredOn(ObjectRequest.Delete.class::isInstance)
        .extracting(ObjectRequest::key)
        .containsExactly(harness.keys.node(A));
  }
}
