// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.Bench.A;
import static io.quorate.s3.protocol.Bench.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.protocol.Bench.Member;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests which roots a replica rejects and the errors that it reports. Rule: Refuse a root that goes
 * back.
 */
class RootRulesTest {
  private final Bench bench = new Bench(A, B);

  private Member leader() {
    Member a = bench.start(A);
    bench.settle();
    return a;
  }

  private static byte[] remembered(Member member) {
    DurableWrite last = member.out.writes.getLast();
    byte[] state = last.hardState();
    if (state == null) {
      throw new AssertionError("no hard state in " + last);
    }
    return state;
  }

  @Test
  void theNewestRootIsRemembered() {
    Member a = leader();
    assertThat(a.out.writes).hasSize(1);
    assertThat(a.out.writes.getLast().append()).isEmpty();
  }

  @Test
  void aRootThatWentBackIsRefusedAfterARestart() {
    Member a = leader();
    byte[] first = bench.bucket.get(bench.keys.root());
    bench.running.clear();
    Member again = bench.start(A, Bench.disk(remembered(a), null));
    bench.settle();
    assertThat(bench.root().epoch()).isEqualTo(2);
    byte[] state = remembered(again);
    bench.running.clear();
    bench.bucket.put(bench.keys.root(), first);
    Member third = bench.start(A, Bench.disk(state, null));
    third.settle();
    assertThat(third.out.halts).isNotEmpty();
    assertThat(third.out.halts.getFirst())
        .contains(bench.keys.root())
        .contains("rolled back to version 1")
        .contains("has seen version 2");
    assertThat(bench.root().epoch()).isEqualTo(1); // the root was not modified
  }

  @Test
  void aRootThatWentBackIsRefusedByARunningReplica() {
    Member a = leader();
    byte[] first = bench.bucket.get(bench.keys.root());
    bench.running.clear();
    Member again = bench.start(A, Bench.disk(remembered(a), null));
    bench.settle();
    bench.bucket.put(bench.keys.root(), first);
    again.read(ReadConsistency.LINEARIZABLE);
    again.settle();
    assertThat(again.out.halts).isNotEmpty();
    assertThat(again.out.answers).isEmpty();
  }

  @Test
  void theRootOfAnotherGroupIsRefused() {
    Member a = leader();
    byte[] state = remembered(a);
    bench.running.clear();
    Bench other = new Bench(A, B);
    other.start(B);
    other.start(A);
    other.settle();
    bench.bucket.put(bench.keys.root(), other.bucket.get(other.keys.root()));
    if (other.root().group().equals(new UUID(0, 0))) {
      throw new AssertionError("the group id must not be zero");
    }
    Bench fresh = new Bench(A, B);
    // A different seed creates a different group with the same name.
    fresh.start(B);
    Member stranger = fresh.start(A);
    stranger.settle();
    bench.bucket.put(bench.keys.root(), fresh.bucket.get(fresh.keys.root()));
    Member again = bench.start(A, Bench.disk(state, null));
    again.settle();
    assertThat(again.out.halts).isNotEmpty();
    assertThat(again.out.halts.getFirst())
        .contains(bench.keys.root())
        .contains("another group")
        .contains("quorate.s3.prefix");
  }

  @Test
  void aRootThatIsGoneIsNotFoundedAnew() {
    Member a = leader();
    byte[] state = remembered(a);
    bench.running.clear();
    bench.bucket.remove(bench.keys.root());
    Member again = bench.start(A, Bench.disk(state, null));
    bench.run(Duration.ofSeconds(20));
    assertThat(again.out.halts).isNotEmpty();
    assertThat(again.out.halts.getFirst()).contains(bench.keys.root()).contains("is missing");
    assertThat(bench.bucket.has(bench.keys.root())).isFalse();
  }

  /**
   * A store that has just started, or a misrouted gateway, may briefly report objects as missing.
   */
  @Test
  void aRootThatIsDeniedForMomentsIsNotGone() {
    Member a = leader();
    byte[] root = bench.bucket.get(bench.keys.root());
    bench.bucket.remove(bench.keys.root());
    long read = a.read(ReadConsistency.LINEARIZABLE);
    bench.run(Duration.ofSeconds(3));
    assertThat(a.out.halts).isEmpty();
    assertThat(a.core.status().roleReason()).contains(bench.keys.root() + " is missing");
    assertThat(a.out.answers).isEmpty();

    bench.bucket.put(bench.keys.root(), root);
    bench.run(Duration.ofSeconds(20));
    assertThat(a.out.halts).isEmpty();
    assertThat(a.out.answers).containsKey(read);
  }

  @Test
  void aDamagedRootHaltsAndIsLeftAsItIs() {
    leader();
    bench.running.clear();
    byte[] bytes = bench.bucket.get(bench.keys.root()).clone();
    bytes[90] ^= 1;
    bench.bucket.put(bench.keys.root(), bytes);
    Member b = bench.start(B);
    bench.run(Duration.ofSeconds(20));
    assertThat(b.out.halts).isNotEmpty();
    assertThat(b.out.halts.getFirst()).contains(bench.keys.root());
    assertThat(bench.bucket.executed.getLast()).isInstanceOf(ObjectRequest.Get.class);
  }

  @Test
  void anAnswerThatWasUnderWayWhileTheRootMovedIsNoFault() {
    Member a = leader();
    Member b = bench.start(B);
    bench.run(Duration.ofSeconds(1));
    b.held = true;
    b.wait(Duration.ofSeconds(1));
    bench.run(Duration.ofSeconds(1));
    assertThat(b.out.halts).isEmpty();
    assertThat(a.out.halts).isEmpty();
  }

  @Test
  void aLostDiskLosesNothing() {
    Member a = leader();
    a.submit();
    bench.settle();
    bench.running.clear();
    Member again = bench.start(A);
    bench.settle();
    assertThat(again.leads()).isTrue();
    assertThat(again.committed()).isEqualTo(3);
  }
}
