// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Overloaded;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.scenario.Scenario;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that on full disks, refused commands fail promptly and the deletes behind them succeed.
 */
final class FullDiskDeletesScenario {
  private static final byte[] PUT = {0};
  private static final byte[] DELETE = {1};

  private FullDiskDeletesScenario() {}

  static void run(SimBackend backend, int nodes) {
    Scenario s =
        Scenario.of(backend).nodes(nodes).seed(7).stateMachines(_ -> new Counter()).startCold();
    SimCluster cluster = s.cluster();
    ReplicatedLog log = cluster.client("c1", ClientOptions.DEFAULT);
    s.untilDone(log.submit(PUT));
    cluster.nodes().forEach(node -> node.disk().setFull(true));
    log.submit(PUT); // Replicas check their free space after a write.
    s.run(Duration.ofMillis(500));

    List<CompletableFuture<Receipt>> puts = new ArrayList<>();
    List<CompletableFuture<Receipt>> deletes = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 20; i++) {
        puts.add(log.submit(PUT));
      }
      deletes.add(log.submit(DELETE));
      puts.add(log.submit(PUT));
      puts.add(log.submitIdempotent(PUT));
      s.run(Duration.ofMillis(250));
    }
    assertThat(deletes).as("deletes behind refused commands").allMatch(CompletableFuture::isDone);
    assertThat(deletes)
        .map(delete -> (int) delete.resultNow().result()[0])
        .containsExactly(3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
    assertThat(puts)
        .allSatisfy(put ->
            assertThat(put.exceptionNow())
                .isInstanceOf(Overloaded.class)
                .hasMessageContaining("disk"));

    cluster.heal();
    s.run(Duration.ofSeconds(1));
    CompletableFuture<Receipt> last = log.submit(PUT);
    s.until(last::isDone, Duration.ofSeconds(1), "a put succeeds");
    assertThat(last.resultNow().result()).containsExactly(13);
  }

  /** Returns the number of commands that it has applied. */
  private static final class Counter implements StateMachine {
    private byte count;

    @Override
    public String name() {
      return "counter";
    }

    @Override
    public boolean validatesConcurrently() {
      return true;
    }

    @Override
    public boolean frees(byte[] command) {
      return command[0] == DELETE[0];
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return new byte[] {++count};
    }

    @Override
    public byte[] query(byte[] query) {
      return new byte[] {count};
    }

    @Override
    public SnapshotSource capture() {
      byte captured = count;
      return out -> out.write(captured);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      count = (byte) in.read();
    }
  }
}
