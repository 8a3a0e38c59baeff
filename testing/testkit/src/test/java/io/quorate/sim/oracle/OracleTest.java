// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogView;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OracleTest {
  private static final List<NodeId> NODES =
      List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));

  /** An entry of epoch 1 commits in epoch 3, and n1 then truncates its copy. */
  @ParameterizedTest
  @CsvSource({
    "3, 2, n2, true",
    "3, 2, n1, false",
    "2, 2, n2, false",
    "3, 3, n2, false",
    "3, 4, n2, false"
  })
  void onlyAnEarlierLeaderMayOverwriteASpareCopy(
      int copies, long writerEpoch, String committer, boolean allowed) {
    var world = new World(1, 1_000, new TraceLog(false));
    SortedMap<NodeId, SimDisk> disks = new TreeMap<>();
    NODES.forEach(node -> disks.put(node, new SimDisk()));
    Entry entry = entry(1);
    for (NodeId node : NODES.subList(0, copies)) {
      var log =
          new SimLogStore(
              disks.get(node), new CrashSwitch(), new SimRandom(1), (write, discarded) -> {});
      log.recover(null, 1);
      log.write(List.of(new DurableWrite(1, null, 0, null, List.of(entry))));
    }
    var oracle = new Oracle(world, Traits.REPLICATED_DISKS, disks);
    Configuration members = Configuration.ofVoters(NODES);
    NODES.forEach(node -> oracle.onConfigured(node, members));
    oracle.onCommit(NodeId.of(committer), 1, 3, new OneEntry(1, 1, entry));
    assertThat(world.failure()).isNull();

    oracle.onTruncation(NODES.getFirst(), 2, writerEpoch);
    oracle.onDurable(
        NODES.getFirst(), new DurableWrite(2, null, 1, null, List.of()), List.of(entry));

    assertThat(world.failure() == null).isEqualTo(allowed);
  }

  private record OneEntry(long firstSlot, long lastSlot, Entry entry) implements LogView {
    @Override
    public Entry get(long slot) {
      return entry;
    }
  }

  private static Entry entry(long epoch) {
    return Entry.control(EntryKind.TAKEOVER, 1, epoch, 1, 0, ChainHash.ROOT, new byte[0]);
  }
}
