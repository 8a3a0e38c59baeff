// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.layout.TestObjects;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests which root manifests a replica rejects and the errors that it reports. Rule: Reject a root
 * that was rolled back.
 */
class RootValidationTest {
  private final S3TestHarness harness = new S3TestHarness(A, B);

  private static byte[] hardStateOf(TestReplica member) {
    return Objects.requireNonNull(member.out.writes.getLast().hardState());
  }

  @Test
  void persistsLatestRoot() {
    TestReplica a = harness.startLeader();
    assertThat(a.out.writes).hasSize(1);
    assertThat(a.out.writes.getLast().append()).isEmpty();
  }

  @Test
  void rejectsRolledBackRootAfterRestart() {
    TestReplica a = harness.startLeader();
    byte[] first = harness.bucket.get(harness.keys.root());
    harness.running.clear();
    TestReplica again = harness.start(A, S3TestHarness.disk(hardStateOf(a), null));
    harness.runUntilIdle();
    assertThat(harness.root().epoch()).isEqualTo(2);
    byte[] state = hardStateOf(again);
    harness.running.clear();
    harness.bucket.put(harness.keys.root(), first);
    TestReplica third = harness.start(A, S3TestHarness.disk(state, null));
    third.runUntilIdle();
    assertThat(third.out.halts)
        .first()
        .asString()
        .contains(harness.keys.root(), "rolled back to version 1", "has seen version 2");
    // The root manifest was not modified.
    assertThat(harness.root().epoch()).isEqualTo(1);
  }

  @Test
  void rejectsRolledBackRootWhileRunning() {
    TestReplica a = harness.startLeader();
    byte[] first = harness.bucket.get(harness.keys.root());
    harness.running.clear();
    TestReplica again = harness.start(A, S3TestHarness.disk(hardStateOf(a), null));
    harness.runUntilIdle();
    harness.bucket.put(harness.keys.root(), first);
    again.read(ReadConsistency.LINEARIZABLE);
    again.runUntilIdle();
    assertThat(again.out.halts).isNotEmpty();
    assertThat(again.out.readSlots).isEmpty();
  }

  @Test
  void rejectsRootOfAnotherGroup() {
    TestReplica a = harness.startLeader();
    byte[] state = hardStateOf(a);
    harness.running.clear();
    S3TestHarness other = new S3TestHarness(A, B);
    // A different seed creates a different group with the same name.
    other.start(B);
    other.start(A).runUntilIdle();
    assertThat(other.root().group()).isNotEqualTo(new UUID(0, 0));
    harness.bucket.put(harness.keys.root(), other.bucket.get(other.keys.root()));
    TestReplica again = harness.start(A, S3TestHarness.disk(state, null));
    again.runUntilIdle();
    assertThat(again.out.halts)
        .first()
        .asString()
        .contains(harness.keys.root(), "another group", "quorate.s3.prefix");
  }

  @Test
  void missingRootIsNotRecreated() {
    TestReplica a = harness.startLeader();
    byte[] state = hardStateOf(a);
    harness.running.clear();
    harness.bucket.remove(harness.keys.root());
    TestReplica again = harness.startAndSettle(A, S3TestHarness.disk(state, null));
    assertThat(again.out.halts).first().asString().contains(harness.keys.root(), "is missing");
    assertThat(harness.bucket.has(harness.keys.root())).isFalse();
  }

  /**
   * A store that has just started, or a misrouted gateway, may briefly report objects as missing.
   */
  @Test
  void toleratesBrieflyMissingRoot() {
    TestReplica a = harness.startLeader();
    byte[] root = harness.bucket.get(harness.keys.root());
    harness.bucket.remove(harness.keys.root());
    long read = a.read(ReadConsistency.LINEARIZABLE);
    harness.run(Duration.ofSeconds(3));
    assertThat(a.out.halts).isEmpty();
    assertThat(a.core.status().roleReason()).contains(harness.keys.root() + " is missing");
    assertThat(a.out.readSlots).isEmpty();

    harness.bucket.put(harness.keys.root(), root);
    harness.run(Duration.ofSeconds(20));
    assertThat(a.out.halts).isEmpty();
    assertThat(a.out.readSlots).containsKey(read);
  }

  @Test
  void haltsOnCorruptRootWithoutModifyingIt() {
    harness.startLeader();
    harness.running.clear();
    harness.bucket.flipBit(harness.keys.root(), 90);
    TestReplica b = harness.startAndSettle(B);
    assertThat(b.out.halts).first().asString().contains(harness.keys.root());
    assertThat(harness.bucket.executed.getLast()).isInstanceOf(ObjectRequest.Get.class);
  }

  @Test
  void takeoverRaisesTheFormatOfTheRoot() {
    harness.startLeader();
    harness.running.clear();
    String key = harness.keys.root();
    harness.bucket.put(key, TestObjects.withFormat(harness.bucket.get(key), 1));

    TestReplica b = harness.startAndSettle(B);

    assertThat(b.isLeader()).isTrue();
    byte[] root = harness.bucket.get(key);
    assertThat(root).isEqualTo(TestObjects.withFormat(root, 2));
  }

  @Test
  void haltsOnRootOfLaterReleaseWithoutReportingDamage() {
    harness.startLeader();
    harness.running.clear();
    String key = harness.keys.root();
    byte[] later = TestObjects.withFormat(harness.bucket.get(key), 3);
    harness.bucket.put(key, later);

    TestReplica b = harness.startAndSettle(B);

    assertThat(b.out.halts.getFirst()).contains("format 3").endsWith("Upgrade Quorate");
    assertThat(harness.bucket.get(key)).isEqualTo(later);
  }
}
