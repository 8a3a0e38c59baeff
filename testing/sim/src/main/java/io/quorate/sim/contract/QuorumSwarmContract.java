// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Simulation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The randomized tests that Raft, VSR and Paxos share. Each names the events that only it has. */
public interface QuorumSwarmContract extends SwarmContract {
  /** Returns the further coverage counters that the swarm must hit. */
  List<String> ownRareEvents();

  /** Returns the further coverage counters that election storms must hit. */
  List<String> ownStormEvents();

  /** Returns the further coverage counters that membership changes must hit. */
  List<String> ownMembershipEvents();

  @Override
  default List<String> rare() {
    Stream<String> common =
        Stream.of(
            "node.frozen inside a turn",
            "node.crash inside a turn",
            "snapshot.installed",
            "log.conflict truncated",
            "session.command logged again",
            "disk.restart with uncertain head",
            "operation.UNKNOWN Indeterminate",
            "read.linearizable",
            "read.lease",
            "read.bounded",
            "read.local");
    return Stream.concat(common, ownRareEvents().stream()).toList();
  }

  @Test
  @Tag("full")
  default void electionStormsDelayMessagesAcrossFailoversAndDiskLoss() {
    assertThat(SwarmContract.runElectionStorms(swarm()).keySet())
        .contains(
            "storm.held until the sender has restarted and follows a leader", "node.disk lost")
        .containsAll(ownStormEvents());
  }

  @Test
  @Tag("full")
  default void membershipChangesCoverRareEvents() {
    Simulation changing = swarm().features("none").faults("members,crash,partition,takeover");
    assertThat(SwarmContract.staysRight(changing, 1, 24).keySet())
        .contains("members.leader leaves")
        .containsAll(ownMembershipEvents());
  }
}
