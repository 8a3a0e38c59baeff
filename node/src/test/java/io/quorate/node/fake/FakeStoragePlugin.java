// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.fake;

import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import java.io.InputStream;
import java.io.PrintWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;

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
      InvocationHandler onlyDefaults =
          (log, method, arguments) -> {
            if (!method.isDefault()) {
              throw new UnsupportedOperationException("not supported by this fake");
            }
            return InvocationHandler.invokeDefault(log, method, arguments);
          };
      return (LogStore)
          Proxy.newProxyInstance(
              LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, onlyDefaults);
    }

    @Override
    public SnapshotStore snapshots() {
      return new NoSnapshots();
    }

    @Override
    public void close() {
      open--;
    }
  }

  private static final class NoSnapshots implements SnapshotStore {
    @Override
    public List<SnapshotRef> list() {
      return List.of();
    }

    @Override
    public SnapshotRef save(SnapshotRef draft, Content content) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public InputStream open(SnapshotRef snapshot) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public byte[] readChunk(SnapshotRef snapshot, long offset, int bytesMax) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public long receive(SnapshotRef snapshot, long offset, byte[] bytes) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public void prune(int keep, List<SnapshotRef> pinned) {}

    @Override
    public void close() {}
  }
}
