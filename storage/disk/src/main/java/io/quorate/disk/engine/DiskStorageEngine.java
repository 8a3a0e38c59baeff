// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.engine;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.DataDirectoryDeleter;
import io.quorate.disk.DiskStorage;
import io.quorate.disk.InspectionPrinter;
import io.quorate.disk.LogInspector;
import io.quorate.disk.LogOptions;
import io.quorate.disk.OfflineLogReader;
import io.quorate.disk.files.DiskSpace;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoredState;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens data directories for nodes. */
public final class DiskStorageEngine implements StorageEngine {
  private final LogOptions options;

  public DiskStorageEngine(LogOptions options) {
    this.options = options;
  }

  @Override
  public Opened open(Path directory, GroupId group, NodeId node, String backend) {
    try {
      return new OpenedStorage(DiskStorage.open(directory, group, node, backend, options));
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public @Nullable String storedBackend(Path directory) {
    try {
      return DiskStorage.storedBackend(directory);
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public byte @Nullable [] readBackendFile(Path directory) {
    try {
      return DiskStorage.readBackendFile(directory);
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public byte @Nullable [] readMembersFile(Path directory) {
    try {
      return DiskStorage.readMembersFile(directory);
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public List<String> filesOfReplica(Path directory) {
    return DiskStorage.listReplicaFiles(directory);
  }

  @Override
  public void replaceLost(
      Path directory, GroupId group, NodeId node, String backend, Consumer<Opened> fill) {
    try {
      DiskStorage.replaceLost(
          directory, group, node, backend, options, files -> fill.accept(new OpenedStorage(files)));
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public NodeId storedNode(Path directory) {
    try (DataDirectory opened = DataDirectory.openExisting(directory)) {
      return opened.identity().node();
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void discard(Path directory) {
    try (DataDirectory opened = DataDirectory.openExisting(directory)) {
      opened.discard();
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void delete(Path directory, GroupId group, NodeId node) {
    try {
      DataDirectoryDeleter.delete(directory, group, node);
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public SmallFile tombstoneFile(Path directory) {
    return DataDirectoryDeleter.tombstoneFile(directory);
  }

  @Override
  public boolean inspect(Path directory, PrintWriter out) {
    try {
      LogInspector.InspectionResult verdict =
          LogInspector.inspect(directory, new InspectionPrinter(out));
      out.println(verdict.text());
      return verdict.intact();
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    } finally {
      out.flush();
    }
  }

  @Override
  public List<String> readLog(Path directory, Consumer<Entry> entries) {
    try {
      LogInspector.InspectionResult verdict = OfflineLogReader.read(directory, entries);
      return verdict.intact() ? List.of() : List.of(verdict.text());
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public StoredState readState(Path directory) {
    try {
      return OfflineLogReader.readState(directory);
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private record OpenedStorage(DiskStorage storage) implements Opened {
    @Override
    public LogStore log() {
      return storage.log();
    }

    @Override
    public SnapshotStore snapshots() {
      return storage.snapshots();
    }

    @Override
    public SmallFile members() {
      return storage.members();
    }

    @Override
    public SmallFile results() {
      return storage.results();
    }

    @Override
    public SmallFile stateMachineName() {
      return storage.stateMachineName();
    }

    @Override
    public void deleteResults() {
      storage.deleteResults();
    }

    @Override
    public SmallFile backendFile() {
      return storage.backendFile();
    }

    @Override
    public void replaceLog(String backend, Consumer<LogStore> initializer) {
      storage.replaceLog(backend, initializer);
    }

    @Override
    public long freeBytes() {
      return new DiskSpace(storage.directory().path()).freeBytes();
    }

    @Override
    public void close() {
      storage.close();
    }
  }
}
