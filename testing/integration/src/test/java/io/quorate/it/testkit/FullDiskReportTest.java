// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how long a leader believes that a follower's disk is full. */
public class FullDiskReportTest {

  @Test
  public void lateReportDoesNotBlockARecovery() {
    for (String backend : List.of("vsr", "paxos")) {
      Scenario s = withFullFollower(backend);
      SimNode follower = s.follower(1);
      NodeId leader = s.leader().id();
      SimNetwork network = s.cluster().network();
      List<SimNetwork.Frame> reports = new ArrayList<>();
      network.intercept((from, to, frame) ->
          frame.shown().toString().contains("diskFull=true") && reports.add(frame));
      s.puts(1, 5, 0);
      s.until(() -> !reports.isEmpty(), Duration.ofSeconds(5), "a report is on its way");
      follower.loseDisk();
      s.heal();

      network.intercept((from, to, frame) -> {
        boolean fetches = frame.names().contains("Fetch") || frame.names().contains("GetState");
        if (fetches && !reports.isEmpty()) {
          SimNetwork.Frame late = reports.getFirst();
          reports.clear();
          s.world().after(20_000_000, () -> network.deliver(follower.id(), leader, late));
          return true;
        }
        return false;
      });

      s.until(
          () ->
              follower.status() != null
                  && follower.status().lastSlot() == s.leader().status().lastSlot(),
          Duration.ofSeconds(10),
          "the follower has the log");
      assertThat(reports).as("undelivered reports").isEmpty();
      s.check();
    }
  }

  private static Scenario withFullFollower(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).nodes(3).start();
    s.happens("fill-disk " + s.follower(1).id());
    // The follower notices after a write, and VSR reports it with the next heartbeat.
    for (int i = 0; i < 3; i++) {
      s.puts(1, 1, 0);
      s.run(Duration.ofSeconds(1));
    }
    return s;
  }
}
