// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

@Tag("full")
final class NativeLibraryLoaderTest {
  @TempDir private Path temporary;
  @TempDir private Path data;

  @Test
  void concurrentProcessesLeaveNoCopyWhenTheyCrash() {
    try (TestProcess first = start(temporary);
        TestProcess second = start(temporary)) {
      assertThat(first.awaitSuccess()).isEqualTo(second.awaitSuccess()).isNotBlank();
    }
    assertThat(temporary).isEmptyDirectory();
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void fallsBackToTheDataDirectory() {
    try (TestProcess child = start(temporary.resolve("missing"))) {
      assertThat(child.awaitSuccess()).isNotBlank();
    }
    assertThat(data.resolve("native")).isEmptyDirectory();
  }

  private TestProcess start(Path tmpdir) {
    return TestProcess.java(LoadAndHalt.class, data.resolve("log").toString())
        .jvmOptions("-Djava.io.tmpdir=" + tmpdir)
        .start();
  }

  /** Exits without shutdown hooks, like a killed process. */
  static final class LoadAndHalt {
    public static void main(String[] arguments) {
      NativeLibraryLoader.load(Path.of(arguments[0]));
      System.out.println(RocksDB.rocksdbVersion());
      Runtime.getRuntime().halt(0);
    }
  }
}
