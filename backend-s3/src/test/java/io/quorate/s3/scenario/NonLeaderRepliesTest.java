// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.api.effect.EffectOptions;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.SimKvStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a follower does not answer from its own state where the leader must answer. */
final class NonLeaderRepliesTest extends S3ScenarioTestBase {
  private static final class Caller implements Gateway.ReplySink {
    private byte @Nullable [] result;
    private @Nullable RefusalCode refusal;
    private boolean backedUp;

    @Override
    public void done(long tag, long index, long epoch, byte[] bytes) {
      result = bytes;
    }

    @Override
    public void refused(long tag, Refusal reason) {
      refusal = reason.code();
    }

    @Override
    public boolean isBackedUp() {
      return backedUp;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formerLeaderDoesNotServeDelayedReadAheadOfItsSuccessor(boolean lease) {
    SimNode old = start(3, configWithLease(Duration.ofMillis(lease ? 300 : 0)));
    Caller slow = readOn(old, lease ? ReadConsistency.LEASE : ReadConsistency.LINEARIZABLE);
    slow.backedUp = true;
    s.run(Duration.ofMillis(50));
    transfer(s.follower(1));
    SimNode next = awaitNewLeader(old);
    s.await(s.client(1).put(2, 20));
    s.untilEqual();
    putUnknownToLeader(next, old);

    slow.backedUp = false;

    assertThat(await(slow).refusal).isEqualTo(RefusalCode.NOT_LEADER);
  }

  @Test
  void laggingFollowerDoesNotDenyAnEffect() {
    s =
        Scenario.of(S3SimBackends.with(config()))
            .nodes(3)
            .seed(7)
            .effects(EffectOptions.DEFAULT)
            .start();
    s.await(s.client(1).put(1, 10));
    s.untilEqual();
    SimNode follower = s.follower(1);
    s.receiver().refuse();
    s.happens("store-cut " + follower.id() + " for 20s");
    s.isolate(follower);
    s.await(s.client(1).emit(1));
    s.run(Duration.ofMillis(5));
    byte[] drop = new Settlement.Dropped(pendingEffects().getFirst()).encode();
    follower.loseConnection(s.leader().id());
    s.run(Duration.ofMillis(20)); // The follower now buffers commands, and expects an election.

    Caller caller =
        call(
            follower,
            (gateway, sink) ->
                gateway.submit(SubmitRequest.of(CommandKind.EFFECT, 0, 0, 1, drop), sink, 0));

    assertThat(await(caller).refusal).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(pendingEffects()).hasSize(1);
  }

  @Test
  void onlyTheLeaderReportsTheSessionLimit() {
    s = Scenario.of(S3SimBackends.with(config())).nodes(3).seed(7).limits(oneSession()).start();
    assertThat(await(openSessionOn(s.leader(), 1)).refusal).isNull();
    s.untilEqual();

    assertThat(await(openSessionOn(s.follower(1), 2)).refusal).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(await(openSessionOn(s.leader(), 2)).refusal).isEqualTo(RefusalCode.SESSION_LIMIT);
  }

  @Test
  void newLeaderReportsTheSessionLimitOnlyAfterItHasCaughtUp() {
    s = Scenario.of(S3SimBackends.with(config())).nodes(3).seed(7).limits(oneSession()).start();
    assertThat(await(openSessionOn(s.leader(), 1)).refusal).isNull();
    s.untilEqual();
    SimNode next = s.follower(1);
    transfer(next);
    s.until(next::isLeader, TIMEOUT, "the successor leads");

    assertThat(await(openSessionOn(next, 2)).refusal).isEqualTo(RefusalCode.NOT_READY);
    s.run(Duration.ofSeconds(1));
    assertThat(await(openSessionOn(next, 2)).refusal).isEqualTo(RefusalCode.SESSION_LIMIT);
  }

  private static RuntimeLimits oneSession() {
    RuntimeLimits base = RuntimeLimits.DEFAULT;
    return new RuntimeLimits(
        base.commandBytesMax(),
        base.inFlightBytesMax(),
        base.batchBytesMax(),
        base.batchCommandsMax(),
        base.readsWaitingMax(),
        base.readTimeout(),
        base.inboxMessagesMax(),
        base.applyBacklogBytesMax(),
        base.snapshotEveryLogBytes(),
        base.snapshotsKept(),
        base.tailBytesMax(),
        /* sessionsMax= */ 1,
        base.sessionExpireAfter(),
        base.scrubEvery());
  }

  private static Caller openSessionOn(SimNode node, long nonce) {
    byte[] open = OpenSessionCommand.encodeRequest(new Nonce(0, nonce), SessionOptions.DEFAULT);
    return call(
        node,
        (gateway, sink) ->
            gateway.submit(SubmitRequest.of(CommandKind.OPEN_SESSION, open), sink, 0));
  }

  /** Writes a value that the follower reads from the bucket, while the leader gets no response. */
  private void putUnknownToLeader(SimNode leader, SimNode follower) {
    long slot = nextSlot();
    Hold write = bucket().hold(data().and(sentBy(leader)), 1);
    var _ = bucket().hold(sentBy(leader).and(slot(slot)), 1_000);
    var _ = writeUntilHeld(write);
    write.releaseSilently();
    s.run(Duration.ofMillis(70));
    Caller bounded = await(readOn(follower, new ReadConsistency.Bounded(Duration.ofMillis(30))));
    assertThat(Bytes.getLong(bounded.result, 1)).isEqualTo(11);
    assertThat(leader.commitSlot()).isLessThan(slot);
  }

  private List<Origin> pendingEffects() {
    byte[] query = new EffectPage.Query(new Origin(0, 0), false).encode();
    Caller caller =
        call(s.leader(), (gateway, sink) -> gateway.ask(Gateway.Subject.EFFECTS, query, sink, 0));
    return EffectPage.decode(await(caller).result).effects().stream()
        .map(effect -> effect.origin())
        .toList();
  }

  private static Caller readOn(SimNode node, ReadConsistency consistency) {
    return call(
        node, (gateway, sink) -> gateway.read(consistency, SimKvStateMachine.queryOf(1), sink, 0));
  }

  private static Caller call(SimNode node, BiConsumer<Gateway, Caller> request) {
    Caller caller = new Caller();
    boolean asked =
        node.ask(gateway -> {
          request.accept(gateway, caller);
          gateway.flush();
        });
    assertThat(asked).isTrue();
    return caller;
  }

  private Caller await(Caller caller) {
    s.until(() -> caller.result != null || caller.refusal != null, TIMEOUT, "a reply arrives");
    return caller;
  }
}
