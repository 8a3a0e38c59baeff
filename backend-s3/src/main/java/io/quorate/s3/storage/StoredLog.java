// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.ObjectStore;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.backup.RestoredRoot;
import io.quorate.s3.folder.FolderStore;
import io.quorate.s3.inspect.PrefixInspector;
import io.quorate.s3.inspect.PrefixReport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Consumer;

/** The log in the configured store. Read-only operations skip the probe, because it writes. */
public final class StoredLog implements SharedLog {
  /** The placeholder leader of a restored group with unknown members, until one takes over. */
  private static final NodeId NOBODY = NodeId.of("nobody");

  private final StorePlace place;
  private final String prefix;
  private final int partBytes;
  private final ObjectStorage storage;

  /**
   * Creates a log that opens the store on demand.
   *
   * @param partBytes the maximum number of snapshot bytes in one object
   * @param storage opens the store when a group is to be created
   */
  public StoredLog(StorePlace place, String prefix, int partBytes, ObjectStorage storage) {
    this.place = place;
    this.prefix = prefix;
    this.partBytes = partBytes;
    this.storage = storage;
  }

  @Override
  public String occupant(GroupId group) {
    if (place instanceof StorePlace.Folder folder && !Files.isDirectory(folder.path())) {
      return "";
    }
    try (ObjectStore store = open()) {
      return new RestoredRoot(store, prefix, group).occupant();
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void found(GroupId group, List<NodeId> members, GroupSeed seed) throws IOException {
    NodeId first = members.isEmpty() ? NOBODY : members.getFirst();
    try (ObjectStore store = storage.open(group, first)) {
      new RestoredRoot(store, prefix, group).found(first, seed, partBytes);
    }
  }

  @Override
  public Inspection inspect(GroupId group, long nowNanos) {
    try (ObjectStore store = open()) {
      PrefixReport report = PrefixInspector.inspect(store, prefix, group, nowNanos);
      return new Inspection(
          report.facts(), report.notes(), report.damage(), report.createdLastHour());
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public List<String> read(GroupId group, Consumer<Entry> entries) {
    try (ObjectStore store = open()) {
      return PrefixInspector.readLog(store, prefix, group, entries);
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private ObjectStore open() throws IOException {
    return switch (place) {
      case StorePlace.Folder folder -> {
        if (!Files.isDirectory(folder.path())) {
          // Opening the store would create the directory.
          throw new IOException("directory " + folder.path() + " does not exist");
        }
        yield FolderStore.open(folder.path());
      }
      case StorePlace.Bucket bucket -> AwsObjectStore.open(bucket.access());
    };
  }
}
