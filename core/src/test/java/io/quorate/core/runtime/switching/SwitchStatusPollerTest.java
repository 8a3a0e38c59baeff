// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.switching.BackendSwitchRequest.Announce;
import io.quorate.core.runtime.switching.BackendSwitchRequest.Status;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SwitchStatusPollerTest {
  private static final long SECOND = 1_000_000_000;
  private static final NodeId PEER = NodeId.of("n2");
  private static final Announce ANNOUNCE = new Announce(NodeId.of("n1"));

  private final List<BackendSwitchRequest> requests = new ArrayList<>();
  private final List<ReplySink> sinks = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();
  private final Gateway peer =
      fake(
          Gateway.class,
          (_, method, arguments) -> {
            calls.add(method.getName());
            if (method.getName().equals("ask")) {
              requests.add(BackendSwitchRequest.decode((byte[]) arguments[1]));
              sinks.add((ReplySink) arguments[2]);
            }
            return null;
          });
  private final SwitchStatusPoller poller =
      new SwitchStatusPoller(
          ANNOUNCE.sender(),
          fake(
              ReplicaEnvironment.class,
              (_, method, _) -> method.getName().equals("peers") ? List.of(PEER) : peer),
          () -> {});
  private long congestionNanos;

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Polls in a process whose pacer delays each request by a minute. */
  private void pollAt(long seconds) {
    poller.poll(
        GroupIdentity.UNKNOWN, seconds * SECOND, SECOND, congestionNanos, () -> 60 * SECOND);
  }

  private void respond() {
    sinks.getLast().done(0, 0, 0, BackendSwitchStatusTest.status().encode());
  }

  @Test
  void announcementDoesNotWaitForThePacer() {
    pollAt(0);
    assertThat(requests).isEmpty();

    poller.announce();
    pollAt(0);
    assertThat(requests).containsExactly(ANNOUNCE);
  }

  @Test
  void announcementsThatCrossAreNotRepeated() {
    poller.announce();
    pollAt(0);
    poller.hurry(PEER);
    respond();
    pollAt(0);

    assertThat(requests).containsExactly(ANNOUNCE, new Status());
  }

  @Test
  void changeDuringARequestIsAnnouncedAfterIt() {
    poller.announce();
    pollAt(0);
    poller.announce();
    respond();
    pollAt(0);

    assertThat(requests).containsExactly(ANNOUNCE, ANNOUNCE);
  }

  @Test
  void lostAnnouncementIsRepeatedAtThePaceOfPolls() {
    poller.announce();
    List.of(0L, 10L, 20L).forEach(this::pollAt);
    assertThat(requests).hasSize(1);

    pollAt(80);
    assertThat(requests).containsExactly(ANNOUNCE, ANNOUNCE);
  }

  @Test
  void congestionExtendsTheTimeout() {
    congestionNanos = 10 * SECOND;
    poller.announce();
    List.of(0L, 11L).forEach(this::pollAt);
    assertThat(poller.hasPolledAll()).isFalse();

    respond();
    pollAt(11);
    assertThat(poller.statuses()).containsOnlyKeys(PEER);
  }

  @Test
  void peerThatAnnouncedIsAskedThreeTimesWithoutPacing() {
    poller.hurry(PEER);
    for (long seconds = 0; seconds < 20; seconds++) {
      pollAt(seconds);
      sinks.getLast().refused(0, Refusal.of(RefusalCode.NOT_READY, "the connection is down"));
    }

    assertThat(requests).hasSize(3);
    assertThat(calls).filteredOn("skipBackoff"::equals).hasSize(3);
  }

  @Test
  void onlyAnUrgentPollSkipsTheBackoff() {
    poller.announce();
    pollAt(0);
    sinks.getLast().refused(0, Refusal.of(RefusalCode.NOT_READY, "the connection is down"));
    List.of(0L, 1L, 61L).forEach(this::pollAt);

    assertThat(calls).containsExactly("skipBackoff", "ask", "flush", "ask", "flush");
  }

  @Test
  void lastAnnouncementDoesNotWaitForTheRequestInFlight() {
    poller.hurry(PEER);
    pollAt(0);
    poller.announce();
    pollAt(0);
    poller.finish(0);

    assertThat(requests).containsExactly(new Status(), ANNOUNCE);
  }

  @Test
  void nextPollIsDueAtTheTimeoutTheIntervalOrTheReservation() {
    congestionNanos = 4 * SECOND;
    poller.announce();
    pollAt(0);
    assertThat(poller.dueNanos()).isEqualTo(6 * SECOND);

    respond();
    pollAt(0);
    assertThat(poller.dueNanos()).isEqualTo(5 * SECOND);

    pollAt(5);
    assertThat(poller.dueNanos()).isEqualTo(65 * SECOND);
  }

  @Test
  void announcementOfAnUnknownNodeIsIgnored() {
    poller.hurry(NodeId.of("n9"));
    pollAt(0);

    assertThat(requests).isEmpty();
  }
}
