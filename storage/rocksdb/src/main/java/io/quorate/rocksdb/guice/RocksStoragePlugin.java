// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb.guice;

import com.google.inject.Module;
import io.quorate.disk.guice.DiskStoragePlugin;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.StoragePlugin;

/**
 * The disk storage plugin under its former name, for applications that list their plugins
 * explicitly, such as those packaged as a single jar.
 *
 * @deprecated use {@link DiskStoragePlugin}, which is equivalent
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
