// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb.guice;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksStoragePluginTest {
  @TempDir private Path directory;

  @Test
  @SuppressWarnings("deprecation") // This class tests the deprecated plugin.
  void deprecatedPluginStillWorks() {
    StoragePlugin plugin = new RocksStoragePlugin();
    ConfigDocument document = ConfigDocument.parse("quorate.rocksdb.log = rocksdb");
    StorageEngine engine =
        Guice.createInjector(plugin.configure(document.section("quorate." + plugin.name())))
            .getInstance(StorageEngine.class);

    engine.open(directory, GroupId.of("orders"), NodeId.of("n1"), "raft").close();

    document.refuseUnknownKeys("quorate");
    assertThat(document.problems()).isEmpty();
    assertThat(directory.resolve("log/CURRENT")).as("a log in RocksDB").exists();
  }
}
