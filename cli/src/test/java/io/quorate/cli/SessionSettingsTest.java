// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.TooManySessions;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the {@code sessions} settings on a real replica. */
@Timeout(60)
class SessionSettingsTest extends GroupFixture {

  @Test
  void reportsSessionLimitImmediately() throws Exception {

    try (QuorateNode node = create("raft", 1).set("sessions.max", 1).start("n1")) {
      Session only = node.log().openSession().get(30, TimeUnit.SECONDS);

      run("kv put k 1 --timeout 10m")
          .assertFails(1)
          .isEqualTo(
              "quorate: the group has reached its limit of 1 sessions. Close unused sessions, wait"
                  + " for them to expire, or increase 'sessions.max' on all nodes (it was not"
                  + " applied)\n");
      assertThatThrownBy(() -> node.log().openSession().get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(TooManySessions.class);

      only.close();
      Await.until("the session is closed", () -> node.status().sessions() == 0);
      node.log().openSession().get(30, TimeUnit.SECONDS).close();
    }
  }

  @Test
  void sessionUsesConfiguredDefaultExpiry() throws Exception {
    try (QuorateNode node = create("raft", 1).set("sessions.expire-after", "1 s").start("n1")) {
      Await.until("a leader is elected", () -> node.status().protocol().leader() != null);
      SessionOptions longer =
          new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofMinutes(10));
      Session kept = node.log().openSession(longer).get(30, TimeUnit.SECONDS);
      // The client exits without closing its session, so the keep-alives stop.
      try (QuorateClient client = QuorateClient.connect(node.config().groupConfig())) {
        Session abandoned = client.log().openSession().get(30, TimeUnit.SECONDS);
        // Poll the status, because it can be up to 20 ms out of date.
        Await.until("both sessions are open", () -> node.status().sessions() == 2);
        Reference.reachabilityFence(abandoned); // A client closes an unreachable session.
      }
      // The session expires after the configured timeout of one second. The default is one hour.
      Await.until("the abandoned session has expired", () -> node.status().sessions() == 1);
      assertThat(node.status().sessions()).isEqualTo(1);
      kept.close();
    }
  }
}
