// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb.guice;

import com.google.inject.Module;
import io.quorate.disk.guice.DiskStoragePlugin;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.StoragePlugin;

/**
 * The storage under its former name, for programs that list their plugins themselves, as those in
 * one jar do.
 *
 * @deprecated {@link DiskStoragePlugin} is the same
 */
@Deprecated
public final class RocksStoragePlugin implements StoragePlugin {
  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public Module configure(ConfigSection section) {
    return new DiskStoragePlugin().configure(section);
  }
}
