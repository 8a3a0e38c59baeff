// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.recovery.LogRemains;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.SharedLog.Inspection;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.backup.GroupRestorer;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.inspect.BucketInspector;
import io.quorate.s3.inspect.BucketScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Provides offline access to a group's log in the configured bucket or directory. Read-only
 * operations do not run {@code StoreProbe}, because it writes test objects.
 */
public final class S3SharedLog implements SharedLog, LogRemains.Provider {
  /**
   * The placeholder leader of a new group whose members are unknown. It is replaced when a replica
   * takes over.
   */
  private static final NodeId PLACEHOLDER_LEADER = NodeId.of("nobody");

  private final StoreLocation location;
  private final String prefix;
  private final int partBytes;
  private final ObjectStorage storage;
  private final SecureRandom random = new SecureRandom();

  /**
   * Creates a log that opens the store on demand.
   *
   * @param partBytes the maximum number of snapshot bytes in one object
   * @param storage opens the store when a group is to be created
   */
  public S3SharedLog(StoreLocation location, String prefix, int partBytes, ObjectStorage storage) {
    this.location = location;
    this.prefix = prefix;
    this.partBytes = partBytes;
    this.storage = storage;
  }

  @Override
  public String occupant(GroupId group) {
    if (location instanceof StoreLocation.Directory directory
        && !Files.isDirectory(directory.path())) {
      return "";
    }
    return withStore(store -> new GroupRestorer(store, prefix, group).existingGroupError());
  }

  @Override
  public boolean isUnusedRestore(GroupId group, SnapshotRef snapshot) {
    return withStore(store -> new GroupRestorer(store, prefix, group).isUnusedRestore(snapshot));
  }

  @Override
  public void initialize(GroupId group, List<NodeId> members) {
    NodeId first = members.isEmpty() ? PLACEHOLDER_LEADER : members.getFirst();
    try (ObjectStore store = storage.open(group, first)) {
      new GroupRestorer(store, prefix, group).createEmptyGroup(first);
    } catch (IOException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void found(GroupId group, List<NodeId> members, GroupSeed seed) throws IOException {
    NodeId first = members.isEmpty() ? PLACEHOLDER_LEADER : members.getFirst();
    try (ObjectStore store = storage.open(group, first)) {
      new GroupRestorer(store, prefix, group).createGroup(first, seed, partBytes);
    }
  }

  @Override
  public Optional<RemoteLogManager> remoteLog(GroupId group) {
    return Optional.of(new S3RemoteLogManager(location, prefix, group, partBytes, random));
  }

  @Override
  public Optional<RemoteLogManager> remoteLog(GroupId group, Supplier<ObjectStore> store) {
    S3RemoteLogManager.StoreProvider provider =
        new S3RemoteLogManager.StoreProvider() {
          @Override
          public ObjectStore open() throws IOException {
            try {
              return store.get();
            } catch (RuntimeException e) {
              throw new IOException(e.getMessage(), e);
            }
          }

          @Override
          public String name() {
            return storeName();
          }
        };
    return Optional.of(new S3RemoteLogManager(provider, prefix, group, partBytes, random));
  }

  @Override
  public String storeName() {
    return location.name();
  }

  @Override
  public Inspection inspect(GroupId group, long nowNanos) {
    return withStore(store -> BucketInspector.inspect(store, prefix, group, nowNanos));
  }

  @Override
  public List<String> read(GroupId group, Consumer<Entry> entries) {
    return withStore(store -> BucketInspector.readLog(store, prefix, group, entries));
  }

  @Override
  public LogRemains.Reader openRemains(GroupId group) throws IOException {
    try {
      return new BucketScanner(open(), prefix, group);
    } catch (IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private interface StoreReader<T> {
    T read(ObjectStore store) throws IOException;
  }

  private <T> T withStore(StoreReader<T> reader) {
    try (ObjectStore store = open()) {
      return reader.read(store);
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private ObjectStore open() throws IOException {
    return switch (location) {
      case StoreLocation.Directory directory -> {
        if (!Files.isDirectory(directory.path())) {
          // Check for the directory explicitly, because opening the store would create it.
          throw new IOException("directory " + directory.path() + " does not exist");
        }
        yield directory.open();
      }
      case StoreLocation.Bucket bucket -> AwsObjectStore.open(bucket.access(), bucket.resources());
    };
  }
}
