// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.files.FileDescriptors;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses storage in a child process that has no free descriptor, and reports errors in German. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class ExhaustedDescriptorsTest {

  @Test
  void storageContinuesOnceDescriptorsAreFree(@TempDir Path directory) {
    String output =
        TestProcess.java(Main.class, directory.toString())
            .jvmOptions("-XX:-UseContainerSupport") // It opens files at any time.
            .wrapper("sh", "-c", "ulimit -n 300 && exec \"$@\"", "sh")
            .set("LC_ALL", "C.UTF-8")
            .set("LANGUAGE", "de")
            .run();
    assertThat(output.lines()).endsWith("done");
  }

  static final class Main {
    public static void main(String[] arguments) throws Exception {
      // The first run loads the classes, which needs descriptors.
      useStorage(Path.of(arguments[0], "first"), Runnable::run);
      useStorage(Path.of(arguments[0], "second"), step -> runExhausted(step, () -> {}));
      assertThatThrownBy(
              () -> runExhausted(() -> DiskFixtures.open(Path.of(arguments[0], "third")), () -> {}))
          .hasMessageContaining("ulimit");
      waitingBlocksNeitherReportsNorShutdown(Path.of(arguments[0], "fourth"));
      System.out.println("done");
    }

    private static void waitingBlocksNeitherReportsNorShutdown(Path path) {
      try (DiskStorage storage = DiskFixtures.open(path)) {
        SnapshotStore snapshots = storage.snapshots();
        assertThat(snapshots.list()).isEmpty();
        Runnable meanwhile =
            () -> {
              assertThat(snapshots.list()).isEmpty();
              FileDescriptors.withoutWaiting(path, snapshots::close);
            };
        assertThatThrownBy(() -> runExhausted(() -> snapshots.prune(1, List.of()), meanwhile))
            .hasMessageContaining("ulimit");
      }
    }

    private static void useStorage(Path path, Executor steps) {
      LogFixture log = LogFixture.empty();
      try (DiskStorage storage = DiskFixtures.open(path)) {
        storage.log().recover(null, 1);
        append(storage, log, 1);
        storage.log().releaseResources();
        steps.execute(() -> append(storage, log, 1));

        SnapshotStore snapshots = storage.snapshots();
        byte[] content = {1, 2, 3};
        steps.execute(snapshots::list);
        steps.execute(() -> snapshots.save(log.snapshotDraft(1), out -> out.write(content)));
        SnapshotRef saved = snapshots.list().getFirst();
        steps.execute(() -> assertThat(snapshots.readChunk(saved, 0, 9)).isEqualTo(content));
        steps.execute(() -> assertThat(snapshots.open(saved)).hasBinaryContent(content));
        steps.execute(() -> snapshots.prune(0, List.of()));
        steps.execute(() -> assertThat(snapshots.receive(saved, 0, content)).isEqualTo(3));
        for (boolean sync : List.of(true, false)) {
          AtomicFile file = new AtomicFile(path.resolve("small-" + sync), sync);
          steps.execute(() -> file.replace(new byte[4096]));
          steps.execute(() -> file.replace(new byte[4096]));
          steps.execute(() -> assertThat(file.read()).hasSize(4096));
        }
        steps.execute(() -> append(storage, log, 40)); // Fills several segments or memtables.
      }
      try (DiskStorage storage = DiskFixtures.open(path)) {
        assertThat(storage.log().recover(null, 1).head().slot()).isEqualTo(42);
      }
    }

    /** Repeats a refused write, as the log writer does. */
    private static void append(DiskStorage storage, LogFixture log, int entries) {
      for (int i = 0; i < entries; i++) {
        var write = List.of(log.append(List.of(log.random(1, 8 << 10))));
        while (true) {
          try {
            storage.log().write(write);
            break;
          } catch (NoSpace e) {
            LockSupport.parkNanos(10_000_000);
          }
        }
      }
    }

    /** Holds all descriptors until the step waits or ends. */
    private static void runExhausted(Runnable step, Runnable meanwhile) {
      FutureTask<Boolean> task = new FutureTask<>(step, true);
      Thread thread = new Thread(task);
      List<FileChannel> held = new ArrayList<>();
      try {
        while (true) {
          held.add(FileChannel.open(Path.of("/dev/null")));
        }
      } catch (IOException exhausted) {
        thread.start();
      }
      while (thread.getState() == Thread.State.RUNNABLE) {
        LockSupport.parkNanos(1_000_000);
      }
      meanwhile.run();
      try {
        for (FileChannel each : held) {
          each.close();
        }
        task.get();
      } catch (IOException | InterruptedException | ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
