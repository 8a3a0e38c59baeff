// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeatedly kills a writing process and checks that no acknowledged write is lost. */
@Tag("full")
@Tag("essential")
class KilledProcessTest extends LogRecoveryTestBase {
  private static final int MANY = 1_000_000;

  @Test
  void acknowledgedWritesSurviveKill() {
    long reached = 0;
    for (int groups : new int[] {1, 40, 200}) {
      try (TestProcess child = writer(MANY, 700, 64 << 10).start()) {
        child.awaitLines(1 + groups);
        child.kill().awaitExit();
        assertThat(child.lines()).startsWith("certain true");
        long acknowledged = Long.parseLong(child.lines().getLast());
        assertThat(acknowledged).isGreaterThanOrEqualTo(reached + groups);

        reached = assertRecoversWorkload(700);

        assertThat(reached).isGreaterThanOrEqualTo(acknowledged);
      }
    }
  }

  /** Simulates a full disk with a file size limit. */
  @Test
  void fullDiskStopsStoreWithoutDataLoss() {
    String[] limited = {"bash", "-c", "ulimit -f 300; exec \"$@\"", "limited"};
    // Use writes that need an oversized segment, because regular segments would never reach the
    // file size limit.
    int payloadBytes = DiskFixtures.KIND == LogStorageType.SEGMENTS ? 150_000 : 30_000;
    // Extract the native library now, because it exceeds the file size limit.
    recover();
    try (TestProcess child = writer(MANY, payloadBytes, 64 << 20).wrapper(limited).start()) {
      child.awaitExit();
      assertThat(child.err()).contains("StorageFault").contains(path.toString());
      long acknowledged = Long.parseLong(child.lines().getLast());

      assertThat(assertRecoversWorkload(payloadBytes)).isBetween(acknowledged, acknowledged + 1);
    }
  }

  TestProcess.Builder writer(int groups, int payloadBytes, int memtableBytes) {
    return TestProcess.java(
        WriteUntilKilled.class,
        path.toString(),
        "" + groups,
        "" + payloadBytes,
        "" + memtableBytes);
  }

  /** Compares the recovered log with the workload, and returns its last write group. */
  private long assertRecoversWorkload(int payloadBytes) {
    DurableState found = recover();
    Workload expected = new Workload(found, payloadBytes);
    LogStoreContract.assertState(found, found.hardState(), expected.log);
    return expected.group;
  }

  /**
   * A fixed sequence of appends with occasional suffix and prefix truncations. The hard state holds
   * the number of each write group.
   */
  private static final class Workload {
    final LogFixture log = LogFixture.empty();
    private final int payloadBytes;
    long group;

    /** Advances to the write group that the recovered hard state names. */
    Workload(DurableState found, int payloadBytes) {
      this.payloadBytes = payloadBytes;
      while (found.hardState() != null && group < Bytes.getLong(found.hardState(), 0)) {
        next();
      }
    }

    DurableWrite next() {
      group++;
      byte[] hardState = new byte[8];
      Bytes.putLong(hardState, 0, group);
      long truncateFrom = group % 7 == 0 ? log.lastSlot() - 1 : 0;
      if (truncateFrom > 0) {
        log.truncateFrom(truncateFrom);
      }
      LogBase base =
          group % 50 == 0 ? log.dropThrough((log.firstSlot() + log.lastSlot()) / 2).base() : null;
      List<Entry> added = log.random(1 + group / 7, 1 + (int) (group % 3), payloadBytes);
      return log.write(hardState, truncateFrom, base, added);
    }
  }

  /** Appends write groups to the log and prints each one as soon as it is durable. */
  static final class WriteUntilKilled {
    public static void main(String[] arguments) {
      LogOptions options =
          DiskFixtures.SMALL
              .withMemtableBytes(Long.parseLong(arguments[3]))
              .withKind(DiskFixtures.KIND);
      DiskStorage storage =
          DiskStorage.open(
              Path.of(arguments[0]), DiskFixtures.GROUP, DiskFixtures.NODE, null, options);
      DurableState state = storage.log().recover(null, Long.MAX_VALUE);
      System.out.println("certain " + state.headCertain());
      var workload = new Workload(state, Integer.parseInt(arguments[2]));
      while (workload.group < Long.parseLong(arguments[1])) {
        storage.log().write(List.of(workload.next()));
        System.out.println(workload.group);
      }
      storage.close();
      System.out.println("closed");
    }
  }
}
