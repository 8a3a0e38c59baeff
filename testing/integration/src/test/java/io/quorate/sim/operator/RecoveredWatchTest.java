// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a watch that keeps running through a forced recovery. */
final class RecoveredWatchTest extends OperatorFixture {
  private String watched = "";

  @Test
  void raftWatchDoesNotContinueWithOverwrittenEntries() throws Exception {
    watchDoesNotContinueWithOverwrittenEntries("raft");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos"})
  void watchDoesNotContinueWithOverwrittenEntries(String backend) throws Exception {
    create(backend);
    addTwo();
    LogClient client =
        SimClients.remote(
            fleet.cluster(), "c1", ClientOptions.DEFAULT, inventory.currentFile().members());
    Watch watch = client.watch(1);
    poll(watch, 2);
    SimNode survivor = fleet.machines(SimNode::isLeader).getFirst();

    // The isolated leader logs more commands than the majority commits in their place.
    fleet.setPartitioned(survivor, true);
    for (int i = 0; i < 100; i++) {
      byte[] command = WriteList.encode("lost" + i + ",");
      var request = SubmitRequest.of(CommandKind.PLAIN, command);
      survivor.send(gateway -> gateway.submit(request, ReplyUtils.sink(_ -> {}, _ -> {}), 0));
    }
    String shared = Replicas.writes(survivor);
    poll(watch, 8);
    assertThat(watched).startsWith(shared).isNotEqualTo(shared);

    force(survivor);
    fleet.setPartitioned(survivor, false);

    assertThat(Replicas.writes(survivor)).contains("lost99,");
    assertThatThrownBy(() -> poll(watch, 30)).isInstanceOf(EventsGone.class);
  }

  private void poll(Watch watch, int seconds) throws InterruptedException {
    for (int i = 0; i < 20 * seconds; i++) {
      admin.sleep(50 * Fleet.MILLI);
      for (Event event = watch.next(Duration.ZERO);
          event != null;
          event = watch.next(Duration.ZERO)) {
        String state = WriteList.decode(event.payload());
        assertThat(WriteList.follows(watched, state)).as("events of both histories").isTrue();
        watched = state;
      }
    }
  }
}
