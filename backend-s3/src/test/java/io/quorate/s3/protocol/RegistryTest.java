// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.Bench.A;
import static io.quorate.s3.protocol.Bench.B;
import static io.quorate.s3.protocol.Bench.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Outgoing;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.Registration;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how member registrations are created, replaced and deleted. */
class RegistryTest {
  private static final Duration FORGET_AFTER = Bench.CONFIG.members().forgetAfter();

  private final Bench bench = new Bench(A, B, C);

  @BeforeEach
  void aLeads() {
    bench.addresses.put(A, "a:1");
    assertThat(bench.start(A)).isNotNull();
    bench.run(Duration.ofSeconds(2));
    assertThat(bench.running.get(A).leads()).isTrue();
  }

  private boolean isRegistered(NodeId node) {
    ObjectRequest read = new ObjectRequest.Get(bench.keys.node(node), null);
    return bench.bucket.execute(read) instanceof ObjectResult.Found;
  }

  private Registration registration(NodeId node) {
    String key = bench.keys.node(node);
    try {
      return Registration.decode(key, bench.root().group(), node, bench.bucket.get(key));
    } catch (CorruptObject e) {
      throw new AssertionError(e);
    }
  }

  /** B has no address, so it behaves like an earlier release and does not register itself. */
  @Test
  void theLeaderRegistersAMemberOfAnEarlierRelease() {
    assertThat(bench.start(B)).isNotNull();
    bench.run(Duration.ofSeconds(5));
    assertThat(registration(B).own()).isFalse();
    assertThat(registration(B).address()).as("address is left to the configuration").isEmpty();
    assertThat(isRegistered(C)).as("C never contacted the leader").isFalse();

    bench.running.remove(B);
    bench.run(FORGET_AFTER.plusSeconds(5));
    assertThat(isRegistered(B)).isFalse();

    assertThat(bench.start(B)).isNotNull();
    bench.run(FORGET_AFTER);
    assertThat(isRegistered(B)).as("B is registered again").isTrue();
  }

  @Test
  void aRestartTakesItsRegistrationOver() {
    bench.addresses.put(B, "b:1");
    assertThat(bench.start(B)).isNotNull();
    bench.run(Duration.ofSeconds(2));
    assertThat(registration(B).address()).isEqualTo("b:1");

    bench.addresses.put(B, "b:2");
    assertThat(bench.start(B)).isNotNull();
    bench.run(Duration.ofSeconds(2));
    assertThat(registration(B).address()).isEqualTo("b:2");
  }

  @Test
  void aDamagedRegistrationIsReplacedByItsOwner() {
    bench.addresses.put(B, "b:1");
    String key = bench.keys.node(B);
    ObjectResult put = bench.bucket.execute(new ObjectRequest.Put(key, new byte[100]));
    assertThat(put).isInstanceOf(ObjectResult.Stored.class);
    assertThat(bench.start(B)).isNotNull();
    bench.run(Duration.ofSeconds(5));
    assertThat(registration(B).address()).isEqualTo("b:1");
  }

  /** Every refresh of the registrations loses at least one response. */
  @Test
  void lostAnswersHideNobody() {
    for (int i = 1; i <= 30; i++) {
      NodeId node = NodeId.of("m" + i);
      Registration one = new Registration(node, "m:" + i, new UUID(0, i), true);
      bench.bucket.execute(
          new ObjectRequest.Put(bench.keys.node(node), one.bytes(bench.root().group())));
    }
    bench.unansweredEvery = 4;
    Bench.Member a = bench.running.get(A);
    bench.run(Bench.CONFIG.members().interval().plusSeconds(30));
    a.wait(Bench.CONFIG.timing().failureTimeout());
    assertThat(a.out.sent).extracting(Outgoing::to).contains(NodeId.of("m1"), NodeId.of("m30"));
  }

  /** Time during which the leader was paused must not count towards the expiry of other members. */
  @Test
  void aLeaderThatSleptForgetsNobody() {
    bench.addresses.put(B, "b:1");
    assertThat(bench.start(B)).isNotNull();
    bench.run(Duration.ofSeconds(2));
    bench.advance(FORGET_AFTER.multipliedBy(2));
    Bench.Member a = bench.running.get(A);
    a.step(Event.Tick.INSTANCE);
    assertThat(a.asks(ObjectRequest.Delete.class, "nodes/")).isFalse();
  }

  /**
   * Earlier releases delete only keys that they can parse, so registration keys must not match
   * those.
   */
  @Test
  void noKeyOfTheLogOrASnapshotIsARegistration() {
    assertThat(bench.keys.parse(bench.keys.node(B))).isNull();
    assertThat(bench.keys.registered(bench.keys.node(B))).isEqualTo(B);
    assertThat(bench.keys.registered(bench.keys.root())).isNull();
    assertThat(bench.keys.registered(bench.keys.nodes() + "not/a name")).isNull();
  }
}
