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
      return empty(LogStore.class);
    }

    @Override
    public SnapshotStore snapshots() {
      return empty(SnapshotStore.class);
    }

    @Override
    public void close() {
      open--;
    }
  }

  /** Returns a store that lists nothing, and supports only its default methods otherwise. */
  private static <T> T empty(Class<T> type) {
    InvocationHandler handler =
        (store, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(store, method, arguments);
          }
          if (method.getName().equals("list")) {
            return List.of();
          }
          throw new UnsupportedOperationException("not supported by this fake");
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
