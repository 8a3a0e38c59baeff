// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectRequest.Create;
import io.quorate.core.protocol.ObjectRequest.Delete;
import io.quorate.core.protocol.ObjectRequest.Get;
import io.quorate.core.protocol.ObjectRequest.Put;
import io.quorate.core.protocol.ObjectRequest.Replace;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Absent;
import io.quorate.core.protocol.ObjectResult.Conflict;
import io.quorate.core.protocol.ObjectResult.PreconditionFailed;
import io.quorate.core.protocol.ObjectResult.Stored;
import io.quorate.core.protocol.ObjectResult.Throttled;
import io.quorate.core.protocol.ObjectResult.Unclear;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests each fault of the simulated object store. The contract tests cover normal operation. */
final class SimObjectStoreTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TIMEOUT = SECOND;
  private static final NodeId N1 = NodeId.of("n1");

  private final World world = new World(7, 1_000_000, new TraceLog(false));
  private final SimBucket bucket = new SimBucket(world, StoreOptions.CALM);
  private final SimObjectStore store = bucket.open(N1, 1, new CrashSwitch());

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private List<ObjectResult> send(ObjectRequest request) {
    List<ObjectResult> answers = new ArrayList<>();
    store.submit(request, TIMEOUT, answers::add);
    return answers;
  }

  private ObjectResult sendAndWait(ObjectRequest request) {
    List<ObjectResult> answers = send(request);
    world.runUntil(() -> !answers.isEmpty(), world.now() + 10 * SECOND);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  private void run(long nanos) {
    world.runUntil(world.now() + nanos);
    assertThat(world.failure()).isNull();
  }

  private String readObject(String key) {
    byte[] found = bucket.get(key);
    return found == null ? "nothing" : new String(found, StandardCharsets.UTF_8);
  }

  @Test
  void etagsAreContentHashes() {
    Stored first = (Stored) sendAndWait(new Put("root", bytes("a")));
    Stored second = (Stored) sendAndWait(new Put("root", bytes("b")));
    Stored third = (Stored) sendAndWait(new Put("root", bytes("a")));
    assertThat(third.etag()).isEqualTo(first.etag()).isNotEqualTo(second.etag());
    // ABA problem: a compare-and-set with the first ETag misses the two writes in between.
    assertThat(sendAndWait(new Replace("root", bytes("c"), first.etag())))
        .isInstanceOf(Stored.class);
  }

  @Test
  void heldWriteExecutesAfterSenderTimesOut() {
    Hold hold = bucket.holdNext(request -> request.word().equals("create"));
    List<ObjectResult> late = send(new Create("slot", bytes("late")));
    run(2 * SECOND);
    assertThat(late).singleElement().isInstanceOf(Unclear.class);
    assertThat(sendAndWait(new Get("slot", null))).isEqualTo(new Absent());

    hold.release();
    assertThat(readObject("slot")).isEqualTo("late");
    run(SECOND);
    assertThat(late).hasSize(1);
    assertThat(world.coverage().count("store.late create took effect")).isEqualTo(1);
  }

  @Test
  void heldWriteHasNoEffectUntilReleased() {
    Hold hold = bucket.holdNext(request -> request.word().equals("create"));
    List<ObjectResult> held = send(new Create("slot", bytes("data")));
    assertThat(sendAndWait(new Create("slot", bytes("marker")))).isInstanceOf(Stored.class);
    hold.release();
    run(SECOND / 10);
    assertThat(held).containsExactly(new PreconditionFailed());
    assertThat(readObject("slot")).isEqualTo("marker");
  }

  @Test
  void heldRequestsCanExecuteOrVanishWithUnknownOutcome() {
    Hold silent = bucket.holdNext(request -> request.key().equals("one"));
    Hold dropped = bucket.holdNext(request -> request.key().equals("two"));
    List<ObjectResult> one = send(new Create("one", bytes("1")));
    List<ObjectResult> two = send(new Create("two", bytes("2")));
    silent.releaseSilently();
    dropped.drop();
    assertThat(one).isEmpty();
    run(2 * SECOND);
    assertThat(one).singleElement().isInstanceOf(Unclear.class);
    assertThat(two).singleElement().isInstanceOf(Unclear.class);
    assertThat(List.of(readObject("one"), readObject("two"))).containsExactly("1", "nothing");
    assertThat(bucket.requests()).isEqualTo(2);
  }

  @Test
  void requestFromCrashedReplicaExecutesWithoutResponse() {
    List<ObjectResult> answers = send(new Create("slot", bytes("zombie")));
    store.abandon();
    run(2 * SECOND);
    assertThat(answers).isEmpty();
    assertThat(readObject("slot")).isEqualTo("zombie");
  }

  @Test
  void delayedWriteExecutesAfterTimeout() {
    bucket.faults().delayBeyondTimeout(1);
    List<ObjectResult> answers = send(new Create("slot", bytes("late")));
    run(TIMEOUT);
    assertThat(answers).singleElement().isInstanceOf(Unclear.class);
    assertThat(readObject("slot")).isEqualTo("nothing");
    run(61 * SECOND);
    assertThat(readObject("slot")).isEqualTo("late");
  }

  @Test
  void failedRequestMayHaveBeenExecuted() {
    bucket.faults().err(1);
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < 40; i++) {
      assertThat(sendAndWait(new Create("slot" + i, bytes("x")))).isInstanceOf(Unclear.class);
      seen.add(readObject("slot" + i));
    }
    assertThat(seen).containsExactlyInAnyOrder("x", "nothing");
  }

  @Test
  void throttlingLimitsRequestRate() {
    bucket.faults().throttle(10);
    run(SECOND);
    List<List<ObjectResult>> asked = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      asked.add(send(new Get("nothing", null)));
      run(SECOND / 100);
    }
    run(SECOND);
    long served = asked.stream().filter(answers -> answers.contains(new Absent())).count();
    long refused = asked.stream().filter(answers -> answers.contains(new Throttled())).count();
    assertThat(served).isBetween(38L, 43L);
    assertThat(served + refused).isEqualTo(400);
  }

  @Test
  void concurrentWritesMayConflict() {
    bucket.faults().conflict(1);
    List<ObjectResult> one = send(new Create("slot", bytes("1")));
    List<ObjectResult> two = send(new Create("slot", bytes("2")));
    run(SECOND);
    List<ObjectResult> both = List.of(one.getFirst(), two.getFirst());
    assertThat(both).contains(new Conflict()).anyMatch(Stored.class::isInstance);
    assertThat(sendAndWait(new Create("other", bytes("1")))).isInstanceOf(Stored.class);
  }

  @Test
  void disconnectAffectsOnlyOneReplica() {
    bucket.faults().cut(N1);
    assertThat(sendAndWait(new Get("nothing", null))).isInstanceOf(Unclear.class);
    List<ObjectResult> other = new ArrayList<>();
    bucket
        .open(NodeId.of("n2"), 1, new CrashSwitch())
        .submit(new Get("nothing", null), TIMEOUT, other::add);
    run(SECOND / 10);
    assertThat(other).containsExactly(new Absent());
    bucket.faults().repair(N1);
    assertThat(sendAndWait(new Get("nothing", null))).isEqualTo(new Absent());
  }

  @Test
  void healReleasesHeldRequests() {
    bucket.hold(SimRequest::mutates, 2);
    bucket.faults().outageBegins();
    send(new Create("one", bytes("1")));
    send(new Put("two", bytes("2")));
    run(5 * SECOND);
    bucket.heal();
    run(SECOND);
    assertThat(readObject("one") + readObject("two")).isEqualTo("12");
    assertThat(sendAndWait(new Delete("one"))).isEqualTo(new ObjectResult.Deleted());
  }

  @Test
  void modifyingInFlightRequestFailsTheRun() {
    byte[] frozen = bytes("frozen");
    send(new Create("slot", frozen));
    frozen[0] = 'x';
    world.runUntil(world.now() + SECOND);
    assertThat(world.failure()).contains("was modified after it was sent");
  }

  @Test
  void bucketInvariantViolationFailsTheRun() {
    bucket.watch(new NoSecretInvariant());
    assertThat(sendAndWait(new Create("slot", bytes("fine")))).isInstanceOf(Stored.class);
    send(new Create("other", bytes("secret")));
    world.runUntil(world.now() + SECOND);
    assertThat(world.failure()).isEqualTo("store: a secret at other, where there was nothing");
  }

  private static final class NoSecretInvariant implements BucketInvariant {
    @Override
    public void attach(World world, SimBucket bucket) {}

    @Override
    public void onSent(SimRequest request) {}

    @Override
    public void onExecuted(Execution execution) {
      byte[] after = execution.after();
      boolean secret = after != null && describe("", after).equals("secret");
      Check.that(
          !secret,
          "a secret at %s, where there was %s",
          execution.request().key(),
          Objects.requireNonNullElse(execution.before(), "nothing"));
    }

    @Override
    public void onCommitted(NodeId node, Entry entry) {}

    @Override
    public String describe(String key, byte[] bytes) {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }
}
