// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.guice;

import com.google.inject.Module;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.DiskStorageEngine;
import io.quorate.disk.LogOptions;
import io.quorate.disk.LogStorageType;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import io.quorate.node.plugin.RuntimeModule;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import org.jspecify.annotations.Nullable;

/** The plugin that reads the configuration section {@code quorate.disk}. */
public final class DiskStoragePlugin implements StoragePlugin {

  /** The point at which a write counts as durable. */
  enum Durability {
    /** A write is durable once it has been synced to disk. */
    FSYNC,
    /**
     * A write counts as durable once it reaches the page cache. It may be lost in a power failure.
     */
    OS
  }

  /** The on-disk format of the log. */
  enum Log {
    /** Uses the format of the existing log, or segment files for a new log. */
    AUTO,
    /** Preallocated segment files, in which data is written only once. */
    SEGMENTS,
    /** A RocksDB database. */
    ROCKSDB
  }

  @Override
  public String name() {
    return "disk";
  }

  @Override
  public Module configure(ConfigSection section) {
    LogOptions options = read(section);
    return binder -> {
      binder.install(new RuntimeModule());
      var resources = binder.getProvider(ProcessResources.class);
      binder
          .bind(StorageEngine.class)
          .toProvider(() -> new DiskStorageEngine(options.withResources(resources.get())));
    };
  }

  static LogOptions read(ConfigSection section) {
    LogOptions defaults = LogOptions.DEFAULT;
    Durability durability = section.choice("durability", Durability.FSYNC);
    @Nullable LogStorageType log =
        switch (section.choice("log", Log.AUTO)) {
          case AUTO -> defaults.kind();
          case SEGMENTS -> LogStorageType.SEGMENTS;
          case ROCKSDB -> LogStorageType.ROCKSDB;
        };
    DataSize memtable =
        section.size(
            "memtable",
            new DataSize(defaults.memtableBytes()),
            DataSize.ofKibibytes(64),
            new DataSize(1L << 30));
    int recycled = section.number("recycled-logs", defaults.recycledLogFiles(), 0, 16);
    DataSize segment =
        section.size(
            "segment-size",
            new DataSize(defaults.segmentBytes()),
            DataSize.ofKibibytes(64),
            new DataSize(1L << 30));
    return new LogOptions(
        log,
        durability == Durability.FSYNC,
        memtable.bytes(),
        recycled,
        segment.bytes(),
        defaults.resources());
  }
}
