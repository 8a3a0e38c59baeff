// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how the leader writes entries to the bucket. */
public class AppendTest {
  private final S3TestHarness harness = new S3TestHarness(A);

  private TestReplica leader() {
    TestReplica leader = harness.startLeader();
    // Slot 1 holds the entry that the leader appended at the start of its epoch.
    assertThat(leader.committed()).isEqualTo(1);
    return leader;
  }

  @Test
  void writesEachBatchWithOneCreate() {
    TestReplica leader = leader();
    int before = harness.bucket.executed.size();
    assertThat(leader.submit()).isEqualTo(2);
    leader.runUntilIdle();
    assertThat(leader.committed()).isEqualTo(2);
    assertThat(harness.bucket.executed.subList(before, harness.bucket.executed.size()))
        .singleElement()
        .isInstanceOf(ObjectRequest.Create.class);
  }

  @Test
  void statusReportsRootSegmentWindowAndError() {
    TestReplica leader = leader();
    assertThat(leader.core.status().details())
        .containsEntry("root_version", "1")
        .containsEntry("segment", "epoch 1 from slot 1")
        .containsEntry("watermark", "slot 1")
        .containsEntry("window", "0 of 4 slots in flight")
        .doesNotContainKey("trouble");
    leader.submit();
    leader.submit();
    assertThat(leader.core.status().details()).containsEntry("window", "2 of 4 slots in flight");
    leader.respond(
        leader.takeRequest(ObjectRequest.Create.class, slot(1, 2)),
        new ObjectResult.Refused("no permission"));
    assertThat(leader.core.status().details())
        .hasEntrySatisfying(
            "trouble",
            lastError -> assertThat(lastError).contains("the store rejected", "no permission"));
  }

  @Test
  void onlyTheContiguousPrefixIsAcknowledged() {
    TestReplica leader = leader();
    leader.submit();
    leader.submit();
    leader.submit();
    leader.execute(leader.takeRequest(ObjectRequest.Create.class, slot(1, 4)));
    leader.execute(leader.takeRequest(ObjectRequest.Create.class, slot(1, 3)));
    assertThat(leader.committed()).isEqualTo(1);
    leader.execute(leader.takeRequest(ObjectRequest.Create.class, slot(1, 2)));
    assertThat(leader.committed()).isEqualTo(4);
  }

  static Stream<Arguments> unclearAnswers() {
    return Stream.of(
        Arguments.of("412", new ObjectResult.PreconditionFailed()),
        Arguments.of("409", new ObjectResult.Conflict()),
        Arguments.of("503", new ObjectResult.Throttled()),
        Arguments.of("500", new ObjectResult.Unclear("500")),
        Arguments.of("403", new ObjectResult.Refused("no permission")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unclearAnswers")
  void executedWriteCommitsDespiteError(String name, ObjectResult result) {
    TestReplica leader = leader();
    leader.submit();
    var create = leader.takeRequest(ObjectRequest.Create.class, slot(1, 2));
    harness.bucket.execute(create.request());
    leader.respond(create, result);
    harness.run(Duration.ofSeconds(10));
    assertThat(leader.committed()).isEqualTo(2);
    assertThat(leader.isLeader()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unclearAnswers")
  void unexecutedWriteIsRetriedWithSameBytes(String name, ObjectResult result) {
    TestReplica leader = leader();
    leader.submit();
    var create = leader.takeRequest(ObjectRequest.Create.class, slot(1, 2));
    leader.respond(create, result);
    harness.run(Duration.ofSeconds(10));
    assertThat(leader.committed()).isEqualTo(2);
    assertThat(harness.bucket.get(create.request().key()))
        .isEqualTo(((ObjectRequest.Create) create.request()).bytes());
  }

  @Test
  void fencedSlotDeposesLeaderAndResolvesOutcomes() {
    TestReplica leader = leader();
    leader.submit();
    leader.submit();
    leader.submit();
    harness.fence(1, 3);
    leader.runUntilIdle();
    assertThat(leader.committed()).isEqualTo(2);
    assertThat(leader.out.notCommitted)
        .singleElement()
        .satisfies(response -> {
          assertThat(response.fromSlot()).isEqualTo(3);
          assertThat(response.reason().code()).isEqualTo(RefusalCode.NOT_COMMITTED);
        });
    // Slot 4 was stored after the fence marker, so it is not part of the log.
    assertThat(harness.object(1, 4)).isInstanceOf(LogObject.Data.class);
    // No other replica takes over, so this one eventually starts a new epoch.
    harness.run(Duration.ofSeconds(2));
    assertThat(leader.isLeader()).isTrue();
    assertThat(harness.root().epoch()).isEqualTo(2);
    assertThat(harness.root().openSegment().start()).isEqualTo(3);
    assertThat(leader.committed()).isEqualTo(3);
  }

  @Test
  void haltsOnUnexpectedDataInOwnSlot() {
    TestReplica leader = leader();
    leader.submit();
    var create = leader.takeRequest(ObjectRequest.Create.class, slot(1, 2));
    byte[] bytes = ((ObjectRequest.Create) create.request()).bytes().clone();
    bytes[bytes.length - 1] ^= 1;
    harness.bucket.put(create.request().key(), bytes);
    leader.execute(create);
    leader.runUntilIdle();
    assertThat(leader.out.halts).as("halts after one read").isEmpty();
    harness.run(Duration.ofSeconds(20));
    assertThat(leader.out.halts).first().asString().contains(create.request().key(), "restart");
    assertThat(leader.committed()).isEqualTo(1);
  }

  @Test
  void appliesBackPressureWhileWindowIsFull() {
    TestReplica leader = leader();
    for (int i = 0; i < 4; i++) {
      assertThat(leader.core.saturated(false, harness.now())).isFalse();
      leader.submit();
    }
    assertThat(leader.core.saturated(true, harness.now())).isTrue();
    leader.execute(leader.takeRequest(ObjectRequest.Create.class, slot(1, 2)));
    assertThat(leader.core.saturated(true, harness.now())).isFalse();
  }

  /** Returns a leader that has measured enough writes of 20 ms to recognize a slow one. */
  private TestReplica leaderThatHedges() {
    TestReplica leader = leader();
    for (int i = 0; i < 40; i++) {
      leader.submit();
      harness.advance(Duration.ofMillis(20));
      leader.runUntilIdle();
    }
    return leader;
  }

  @Test
  void hedgesOldestSlotWhenSlow() {
    TestReplica leader = leaderThatHedges();
    long slot = leader.submit();
    var first = leader.takeRequest(ObjectRequest.Create.class, slot(1, slot));
    leader.wait(Duration.ofMillis(50));
    var second = leader.takeRequest(ObjectRequest.Create.class, slot(1, slot));
    assertThat(((ObjectRequest.Create) second.request()).bytes())
        .isEqualTo(((ObjectRequest.Create) first.request()).bytes());
    leader.execute(second);
    assertThat(leader.committed()).isEqualTo(slot);
    // The original request fails with 412, because the duplicate (hedged) request has already
    // created the object.
    leader.execute(first);
    leader.runUntilIdle();
    assertThat(leader.committed()).isEqualTo(slot);
    assertThat(leader.isLeader()).isTrue();
  }

  @Test
  void hedgesRepeatedlyWhenResponsesAreLost() {
    TestReplica leader = leaderThatHedges();
    long slot = leader.submit();
    leader.wait(Duration.ofSeconds(3));
    assertThat(leader.out.storeRequests)
        .filteredOn(asked -> asked.request().key().endsWith(slot(1, slot)))
        .hasSizeBetween(4, 8);
    leader.execute(leader.out.storeRequests.removeLast());
    assertThat(leader.committed()).isEqualTo(slot);
  }

  /**
   * A throttled leader keeps its role at first, because throttling usually affects all replicas. It
   * steps down after a minute, because a gateway that cannot reach the store also returns 503.
   */
  @Test
  void throttledLeaderStallsAfterOneMinute() {
    S3TestHarness two = new S3TestHarness(A, B);
    TestReplica leader = two.startLeader();
    leader.held = true;
    leader.submit();
    Duration passed = Duration.ZERO;
    while (leader.isLeader() && passed.toSeconds() < 100) {
      while (!leader.out.storeRequests.isEmpty()) {
        leader.respond(leader.out.storeRequests.removeFirst(), new ObjectResult.Throttled());
      }
      leader.wait(Duration.ofMillis(500));
      passed = passed.plusMillis(500);
    }
    assertThat(leader.phase()).isEqualTo("STALLED");
    assertThat(passed.toSeconds()).isBetween(55L, 65L);
  }

  @Test
  void leaderStallsUntilStoreResponds() {
    S3TestHarness two = new S3TestHarness(A, B);
    TestReplica leader = two.startLeader();
    leader.held = true;
    leader.submit();
    var create = leader.takeRequest(ObjectRequest.Create.class, slot(1, 2));
    leader.wait(Duration.ofSeconds(11));
    assertThat(leader.phase()).isEqualTo("STALLED");
    assertThat(leader.submit()).isEqualTo(-1);
    assertThat(leader.core.status().roleReason()).contains("the store");
    leader.out.sent.clear();
    leader.wait(Duration.ofSeconds(2));
    // A stalled leader stops sending heartbeats, so that another replica can take over.
    assertThat(leader.out.sent).isEmpty();
    leader.execute(create);
    leader.runUntilIdle();
    leader.held = false;
    two.run(Duration.ofSeconds(2));
    assertThat(leader.isLeader()).isTrue();
    assertThat(leader.core.status().epoch()).isEqualTo(2);
    assertThat(leader.committed()).as("the command and two takeover entries").isEqualTo(3);
  }

  @Test
  void leaderThatLosesTheStoreDuringATransferStalls() {
    S3TestHarness two = new S3TestHarness(A, B);
    TestReplica leader = two.startLeader();
    leader.held = true;
    leader.step(new Event.Admin(1, new AdminCommand.TransferLeadership(B)));
    var marker = leader.takeRequest(ObjectRequest.Create.class, slot(1, 2));

    leader.wait(Duration.ofSeconds(11));

    assertThat(leader.core.status().role())
        .as("the role without a store")
        .isNotEqualTo(Role.LEADER);
    leader.execute(marker);
    leader.held = false;
    two.run(Duration.ofSeconds(10));
    assertThat(leader.isLeader()).isTrue();
    assertThat(leader.core.status().epoch()).isEqualTo(2);
  }

  @Test
  void slowLargeWriteIsNeitherDuplicatedNorAnOutage() {
    TestReplica a = harness.start(A);
    for (int i = 0; i < 40; i++) {
      harness.runUntilIdle();
      a.submit();
    }
    harness.runUntilIdle();
    a.step(new Event.Submitted(new S3TestHarness.Batch(4 << 20)));
    var write = a.takeRequest(ObjectRequest.Create.class, "log/");
    harness.run(Duration.ofSeconds(30));
    assertThat(harness.bucket.has(write.request().key())).isFalse();
    assertThat(a.isLeader()).isTrue();

    harness.run(Duration.ofSeconds(10));
    assertThat(harness.bucket.has(write.request().key())).as("a lost write is hedged").isTrue();
  }

  @Test
  void stalledLargeWriteIsAnOutage() {
    TestReplica a = leader();
    a.step(new Event.Submitted(new S3TestHarness.Batch(1 << 20)));
    a.wait(Duration.ofSeconds(11));
    a.respond(
        a.takeRequest(ObjectRequest.Create.class, "log/"), new ObjectResult.Unclear("timeout"));
    a.wait(Duration.ofSeconds(1));
    assertThat(a.phase()).isEqualTo("STALLED");
  }

  @Test
  void corruptReadBackIsRepeated() {
    TestReplica a = leader();
    long slot = a.submit();
    a.loseResponse(a.takeRequest(ObjectRequest.Create.class, "log/"));
    a.respond(
        a.takeRequest(ObjectRequest.Get.class, "log/"), new ObjectResult.Found(new byte[9], "x"));
    harness.run(Duration.ofSeconds(1));
    assertThat(a.out.halts).isEmpty();
    assertThat(a.committed()).isEqualTo(slot);
  }
}
