// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a replica with unusual locales, without a temporary directory, and with blocked log output.
 */
@Timeout(300)
@Tag("full")
class UnusualEnvironmentTest {
  /** The capacity of a Linux pipe. */
  private static final int PIPE_BYTES = 64 << 10;

  @TempDir private Path tempDir;

  private Path config(String dataDir, String more) {
    return new LocalCluster(tempDir, "raft", 1)
        .set("data-dir", dataDir)
        .configure(more)
        .configFile();
  }

  private static TestProcess serveInCLocale(Path config, String... options) {
    return QuorateJvm.serve(config, "n1").set("LC_ALL", "C").jvmOptions(options).start();
  }

  private static void put(Path config, String key) {
    try (QuorateClient client = QuorateClient.connect(GroupConfig.load(config, Map.of()));
        KvClient store = KvClient.open(client.log()).join()) {
      store.put(key, "value of " + key).join();
    }
  }

  private static boolean has(Path config, String key) {
    try (QuorateClient client = QuorateClient.connect(GroupConfig.load(config, Map.of()))) {
      return KvTestUtils.containsKey(client, key);
    }
  }

  /**
   * This test uses RocksDB, which needs a directory into which it can extract its native library.
   */
  @Test
  void runsWithArabicLocaleAndNoTempDirectory() throws IOException {
    Path config = config(tempDir.resolve("data").toString(), "disk.log = rocksdb");
    String[] options = {
      "-Duser.language=ar", "-Duser.country=EG", "-Djava.io.tmpdir=" + tempDir.resolve("none")
    };
    try (TestProcess first = serveInCLocale(config, options)) {
      assertThat(first.awaitLine(QuorateJvm.READY)).matches("\\p{ASCII}+");
      put(config, "a");
      first.terminate().awaitSuccess();
    }
    try (Stream<Path> files = Files.walk(tempDir.resolve("data"))) {
      assertThat(files.map(Path::toString)).allMatch(name -> name.matches("\\p{ASCII}+"));
    }
    try (TestProcess again = serveInCLocale(config, "-Duser.language=tr")) {
      assertThat(again.awaitLine(QuorateJvm.READY)).contains("n1 is ready");
      assertThat(has(config, "a")).isTrue();
    }
  }

  /** Simulates a hung log collector by redirecting standard error to a full pipe. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void blockedLogOutputDoesNotBlockReplica() throws IOException {
    Path pipe = tempDir.resolve("pipe");
    TestProcess.command("mkfifo", pipe.toString()).run();
    Path config = config(tempDir.resolve("data").toString(), "");
    try (RandomAccessFile held = new RandomAccessFile(pipe.toFile(), "rw")) {
      held.write(new byte[PIPE_BYTES]);
      try (TestProcess replica =
          QuorateJvm.serve(config, "n1").wrapper("sh", "-c", "exec \"$@\" 2>pipe", "sh").start()) {
        assertThat(replica.awaitLine(QuorateJvm.READY)).contains("leader");
        put(config, "a");
        replica.terminate().awaitSuccess();
      }
    }
  }

  /**
   * The JVM cannot encode non-ASCII paths in the C locale. The launcher avoids this by selecting a
   * UTF-8 locale.
   */
  @Test
  void unencodableDataDirectoryIsRejected() throws IOException {
    Path config = config("données", "");
    try (TestProcess replica = serveInCLocale(config)) {
      assertThat(replica.awaitExit()).as(replica.output()).isEqualTo(2);
      assertThat(replica.err())
          .contains("quorate.data-dir", "is not a valid path", "set LC_ALL=C.UTF-8");
    }
    assertThat(List.of(tempDir.toFile().list())).noneMatch(name -> name.startsWith("donn"));
  }
}
