// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.fake;

import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import java.io.PrintWriter;
import java.nio.file.Path;

/** A fake storage plugin that stores nothing and counts its open instances. */
public final class FakeStoragePlugin implements StoragePlugin {
  /** The number of open instances in this process. */
  public static int open;

  @Override
  public String name() {
    return "nothing";
  }

  @Override
  public Module configure(ConfigSection section) {
    return binder -> binder.bind(StorageEngine.class).toInstance(new FakeStorage());
  }

  private static final class FakeStorage implements StorageEngine {
    @Override
    public Opened open(Path directory, GroupId group, NodeId node, String backend) {
      open++;
      return new FakeOpenedStorage();
    }

    @Override
    public boolean inspect(Path directory, PrintWriter out) {
      return true;
    }
  }

  private static final class FakeOpenedStorage implements StorageEngine.Opened {
    @Override
    public LogStore log() {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public SnapshotStore snapshots() {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public void close() {
      open--;
    }
  }
}
