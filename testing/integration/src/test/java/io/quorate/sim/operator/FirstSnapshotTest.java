// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.snapshots;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes a snapshot as soon as a new group has activated its state machine version. */
final class FirstSnapshotTest extends OperatorFixture {
  FirstSnapshotTest() {
    super(/* seed= */ 1, /* codeVersion= */ 2);
  }

  @Test
  void keepsTheEventOfTheUpgradeOnS3() {
    assertThatCode(() -> keepsTheEventOfTheUpgrade("s3")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void keepsTheEventOfTheUpgrade(String backend) throws InterruptedException {
    world.after(0, this::requestFirstSnapshot);
    SimNode only = create(backend);
    assertThat(snapshots(only).list()).isNotEmpty();
    fleet.stop(only);
    fleet.start(only);

    Watch watch =
        SimClients.remote(
                fleet.cluster(), "c1", ClientOptions.DEFAULT, inventory.currentFile().members())
            .watch(1);
    Event first = null;
    for (int i = 0; i < 100 && first == null; i++) {
      admin.sleep(100 * Fleet.MILLI);
      first = watch.next(Duration.ZERO);
    }

    assertThat(first).isNotNull();
    assertThat(WriteList.decode(first.payload())).isEqualTo("v2,");
  }

  private void requestFirstSnapshot() {
    SimNode only = members().getFirst();
    if (snapshots(only).list().isEmpty()) {
      if (!Replicas.writes(only).isEmpty()) {
        AdminClient.send(only, new AdminCommand.TakeSnapshot());
      }
      world.after(Fleet.MILLI / 20, this::requestFirstSnapshot);
    }
  }
}
