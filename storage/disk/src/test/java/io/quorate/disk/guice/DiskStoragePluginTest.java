// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.guice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.LogOptions;
import io.quorate.disk.LogStorageType;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskStoragePluginTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId NODE = NodeId.of("n1");

  @TempDir Path tempDir;

  private static ConfigSection section(ConfigDocument document) {
    return document.section("quorate").section("disk");
  }

  private static StorageEngine engine() {
    StoragePlugin plugin =
        ServiceLoader.load(StoragePlugin.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(found -> found.name().equals("disk"))
            .findFirst()
            .orElseThrow();
    ConfigDocument document = ConfigDocument.parse("quorate.disk {}");
    return Guice.createInjector(plugin.configure(section(document)))
        .getInstance(StorageEngine.class);
  }

  @Test
  void emptySectionUsesDefaults() {
    ConfigDocument document = ConfigDocument.parse("quorate.disk {}");
    assertThat(DiskStoragePlugin.read(section(document))).isEqualTo(LogOptions.DEFAULT);
    assertThat(document.problems()).isEmpty();
  }

  @Test
  void everyKeyIsRead() {
    ConfigDocument document =
        ConfigDocument.parse(
            """
            quorate.disk {
              log = segments, durability = os, memtable = 8 MiB, recycled-logs = 5
              segment-size = 16 MiB
            }
            """);
    assertThat(DiskStoragePlugin.read(section(document)))
        .isEqualTo(
            new LogOptions(
                LogStorageType.SEGMENTS, false, 8 << 20, 5, 16 << 20, ProcessResources.SHARED));
    assertThat(document.problems()).isEmpty();
    document.refuseUnknownKeys("quorate");
    assertThat(document.problems()).isEmpty();
  }

  @Test
  void invalidValuesAreReportedWithTheirKeys() {
    ConfigDocument document =
        ConfigDocument.parse(
            """
            quorate.disk {
              log = files, durability = maybe, memtable = 1 KiB, recycled-logs = 99
              segment-size = 2 GiB
            }
            """);
    DiskStoragePlugin.read(section(document));
    assertThat(document.problems())
        .hasSize(5)
        .anyMatch(problem -> problem.contains("quorate.disk.log"))
        .anyMatch(problem -> problem.contains("quorate.disk.segment-size"))
        .anyMatch(problem -> problem.contains("quorate.disk.durability"))
        .anyMatch(problem -> problem.contains("quorate.disk.memtable"))
        .anyMatch(problem -> problem.contains("quorate.disk.recycled-logs"));
  }

  @Test
  void writesSurviveRestart() {
    byte[] hardState = {1, 2, 3};
    try (StorageEngine.Opened opened = engine().open(tempDir, GROUP, NODE, "raft")) {
      assertThat(opened.snapshots().list()).isEmpty();
      opened.log().recover(null, 1);
      opened.log().write(List.of(new DurableWrite(1, hardState, 0, null, List.of())));
    }
    try (StorageEngine.Opened opened = engine().open(tempDir, GROUP, NODE, "raft")) {
      assertThat(opened.log().recover(null, 1).hardState()).isEqualTo(hardState);
    }
    StringWriter text = new StringWriter();
    assertThat(engine().inspect(tempDir, new PrintWriter(text))).isTrue();
    assertThat(text.toString()).contains("hard state: 3 bytes, 010203").contains("sound");
  }

  @Test
  void openFailuresThrowStartException() throws IOException {
    StorageEngine engine = engine();
    try (StorageEngine.Opened opened = engine.open(tempDir, GROUP, NODE, "raft")) {
      assertThat(opened.log()).isNotNull();
      assertThatThrownBy(() -> engine.open(tempDir, GROUP, NODE, "raft"))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("in use");
      assertThatThrownBy(() -> engine.inspect(tempDir, new PrintWriter(new StringWriter())))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("in use");
    }
    assertThatThrownBy(() -> engine.open(tempDir, GROUP, NodeId.of("n2"), "raft"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("belongs to node n1");
    Path file = Files.createFile(tempDir.resolve("file"));
    assertThatThrownBy(() -> engine.open(file, GROUP, NODE, "raft"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("is a file");
    assertThatThrownBy(() -> engine.inspect(file, new PrintWriter(new StringWriter())))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("is not the data directory of a replica");
  }
}
