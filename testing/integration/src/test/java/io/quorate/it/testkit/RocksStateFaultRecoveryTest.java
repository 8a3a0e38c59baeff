// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.node.QuorateNode;
import io.quorate.node.Replay;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.sim.Backends;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a RocksDB-backed state recovers from snapshots and logs under simulated faults. */
@Tag("full")
final class RocksStateFaultRecoveryTest {
  @TempDir private Path tempDir;

  private final List<AppendMachine> opened = new ArrayList<>();
  private int answersFromViews;

  /** Appends the second byte of each command to the value whose key is the first byte. */
  private final class AppendMachine implements RocksStateMachine {
    private final RocksState state = RocksState.open(tempDir.resolve("state" + opened.size()));

    AppendMachine() {
      opened.add(this);
    }

    @Override
    public RocksState state() {
      return state;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      byte[] key = {command[0]};
      String text = new String(query(key), UTF_8) + (char) command[1];
      if (text.length() > 20) {
        state.delete(key);
      } else {
        state.put(key, text.getBytes(UTF_8));
      }
      return text.getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] key) {
      byte[] text = state.get(key);
      return text == null ? new byte[0] : text;
    }

    @Override
    public @Nullable QueryView queryView(byte[] key) {
      if (key[0] == 'a') {
        return null;
      }
      return state.view(_ -> {
        answersFromViews++;
        return query(key);
      });
    }
  }

  @AfterEach
  void close() {
    opened.forEach(each -> each.state.close());
  }

  @Test
  void replayComparesTheContents() throws IOException {
    try (LocalCluster group = new LocalCluster(tempDir, "raft", 1, AppendMachine::new)) {
      QuorateNode node = group.start("n1");
      for (String command : List.of("ax", "by", "az")) {
        Await.value(node.log().submit(command.getBytes(UTF_8)));
        Await.value(node.takeSnapshot());
      }
      group.stop("n1");
      Replay.of(group.data("n1").toString())
          .comparedWith(AppendMachine::new)
          .assertMatches(new AppendMachine());
    }
  }

  @ParameterizedTest
  @EnumSource(Backends.class)
  void rocksStateSurvivesFaults(Backends backend) {
    Simulation.of(backend)
        .machine(AppendMachine::new)
        .clients(
            3,
            (random, client) ->
                new byte[] {(byte) ('a' + random.nextInt(3)), (byte) ('a' + random.nextInt(26))})
        .queries((random, client) -> new byte[] {(byte) ('a' + random.nextInt(3))})
        .time(Duration.ofSeconds(5))
        .seeds(1, 2)
        .assertPasses();

    assertThat(answersFromViews).isPositive();
  }
}
