// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the errors for a RocksDB log when RocksDB is not on the class path, as in this module. */
final class MissingLogEngineTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId NODE = NodeId.of("n1");

  @TempDir Path tempDir;

  private void open(LogOptions options) {
    DiskStorage.open(tempDir, GROUP, NODE, "raft", options).close();
  }

  private String expectedMessage() {
    return "the log in "
        + tempDir.resolve("log")
        + " requires RocksDB, which is not on the class path; add the artifact "
        + "io.quorate:quorate-storage-rocksdb";
  }

  /** Extracts a data directory written by an earlier release. */
  private void unpackReplica() throws IOException {
    Path released =
        Path.of(System.getProperty("quorate.root"), "testing/integration/released/99c6f1c");
    String replica = "data/orders/n1/";
    try (ZipFile files = new ZipFile(released.resolve("raft-rocksdb.zip").toFile())) {
      for (ZipEntry file : Collections.list(files.entries())) {
        if (file.getName().startsWith(replica) && !file.isDirectory()) {
          Path target = tempDir.resolve(file.getName().substring(replica.length()));
          Files.createDirectories(target.getParent());
          Files.copy(files.getInputStream(file), target);
        }
      }
    }
  }

  @Test
  void existingRocksDbLogReportsMissingArtifact() throws IOException {
    unpackReplica();
    assertThatThrownBy(() -> open(LogOptions.DEFAULT))
        .isInstanceOf(StorageFault.class)
        .hasMessage(expectedMessage());
    InspectionPrinter text = new InspectionPrinter(new PrintWriter(new StringWriter()));
    assertThatThrownBy(() -> LogInspector.inspect(tempDir, text))
        .isInstanceOf(StorageFault.class)
        .hasMessage(expectedMessage());
  }

  @Test
  void failedRocksDbCreationLeavesDirectoryUsable() {
    assertThatThrownBy(() -> open(LogOptions.DEFAULT.withKind(LogStorageType.ROCKSDB)))
        .isInstanceOf(StorageFault.class)
        .hasMessage(expectedMessage());
    open(LogOptions.DEFAULT);
    assertThat(LogDirectory.detectFormat(tempDir.resolve("log")))
        .isEqualTo(LogStorageType.SEGMENTS);
  }
}
