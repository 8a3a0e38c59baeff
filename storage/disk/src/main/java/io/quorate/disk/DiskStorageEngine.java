// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.disk.LogInspector.InspectionResult;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoredState;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens data directories for nodes. */
public final class DiskStorageEngine implements StorageEngine {
  private final LogOptions options;

  public DiskStorageEngine(LogOptions options) {
    this.options = options;
  }

  @Override
  public Opened open(Path directory, GroupId group, NodeId node, String backend) {
    return call(() -> DiskStorage.open(directory, group, node, backend, options));
  }

  @Override
  public @Nullable String storedBackend(Path directory) {
    return call(() -> Optional.ofNullable(DataDirectory.storedBackend(directory))).orElse(null);
  }

  @Override
  public byte @Nullable [] readBackendFile(Path directory) {
    return read(DataDirectory.backendFile(directory));
  }

  @Override
  public byte @Nullable [] readMembersFile(Path directory) {
    return read(DataDirectory.members(directory));
  }

  private static byte @Nullable [] read(Path file) {
    return call(() -> Optional.ofNullable(new AtomicFile(file, /* sync= */ false).read()))
        .orElse(null);
  }

  @Override
  public List<String> filesOfReplica(Path directory) {
    return DataDirectory.listReplicaFiles(directory);
  }

  @Override
  public void replaceLost(
      Path directory, GroupId group, NodeId node, String backend, Consumer<Opened> fill) {
    run(() -> DiskStorage.replaceLost(directory, group, node, backend, options, fill::accept));
  }

  @Override
  public NodeId storedNode(Path directory) {
    return whileLocked(directory, locked -> locked.identity().node());
  }

  @Override
  public void discard(Path directory) {
    run(() -> {
      try (DataDirectory locked = DataDirectory.openExisting(directory)) {
        locked.discard();
      }
    });
  }

  @Override
  public void delete(Path directory, GroupId group, NodeId node) {
    run(() -> DataDirectoryDeleter.delete(directory, group, node));
  }

  @Override
  public SmallFile tombstoneFile(Path directory) {
    return DataDirectoryDeleter.tombstoneFile(directory);
  }

  @Override
  public boolean inspect(Path directory, PrintWriter out) {
    try {
      InspectionResult verdict =
          call(() -> LogInspector.inspect(directory, new InspectionPrinter(out)));
      out.println(verdict.text());
      return verdict.intact();
    } finally {
      out.flush();
    }
  }

  @Override
  public List<String> readLog(Path directory, Consumer<Entry> entries) {
    LogInspector.Visitor undamaged =
        (entry, damage) -> {
          if (damage == null) {
            entries.accept(entry);
          }
        };
    InspectionResult verdict = call(() -> LogInspector.inspectLogOnly(directory, undamaged));
    return verdict.intact() ? List.of() : List.of(verdict.text());
  }

  @Override
  public StoredState readState(Path directory) {
    return whileLocked(directory, DiskStorageEngine::readState);
  }

  private static StoredState readState(DataDirectory directory) {
    Map<SnapshotRef, Path> files = new TreeMap<>(Comparator.comparingLong(SnapshotRef::slot));
    try {
      for (Path file : DiskSnapshotStore.completeFiles(directory.snapshots())) {
        SnapshotRef snapshot = SnapshotFile.readManifest(file);
        SnapshotFile.verifyBlocks(file, snapshot);
        files.put(snapshot, file);
      }
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.path(), "read it", e);
    }
    return new StoredState(
        directory.identity().group(),
        List.copyOf(files.keySet()),
        snapshot ->
            new SnapshotReader(
                Objects.requireNonNull(files.get(snapshot)), snapshot, () -> {}, damage -> {}),
        read(directory.stateMachineName()),
        read(directory.results()));
  }

  private static <T> T whileLocked(Path directory, Function<DataDirectory, T> reader) {
    return call(() -> {
      try (DataDirectory locked = DataDirectory.openExisting(directory)) {
        return reader.apply(locked);
      }
    });
  }

  private static void run(Runnable operation) {
    var _ =
        call(() -> {
          operation.run();
          return true;
        });
  }

  /** Reports a fault as a problem that the operator can fix, as {@link StorageEngine} requires. */
  private static <T> T call(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (StorageFault e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }
}
