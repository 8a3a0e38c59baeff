// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.GroupObjects;
import io.quorate.s3.request.GroupObjects.StoredRoot;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Creates a group, from a backup or empty, if its location is free. */
public final class GroupRestorer {
  private final GroupObjects group;
  private final ObjectKeys keys;

  /**
   * Creates a restorer for the named group, without checking whether the group already exists.
   *
   * @param prefix the configured key prefix
   */
  public GroupRestorer(ObjectStore store, String prefix, GroupId name) {
    this.group = new GroupObjects(BlockingObjectStoreClient.forBackups(store), prefix, name);
    this.keys = group.keys();
  }

  /** Returns an error message if the group already exists, or an empty string otherwise. */
  public String existingGroupError() throws IOException {
    try {
      return existingGroupError(group.readRoot(keys.root()));
    } catch (CorruptObjectException e) {
      return alreadyExistsMessage();
    }
  }

  private String existingGroupError(@Nullable StoredRoot root) throws IOException {
    if (root == null) {
      // Snapshots alone may be left from an interrupted restore, which can be repeated.
      return leftoverError(keys.log());
    }
    if (root.manifest().isDestroyed()) {
      return "";
    }
    return root.manifest().isRetired()
        ? root.manifest().describeRetirement(keys) + ". " + keys.reuseInstructions()
        : alreadyExistsMessage();
  }

  private String leftoverError(String prefix) throws IOException {
    return group.store().list(prefix).isEmpty()
        ? ""
        : prefix
            + " contains objects of a log whose root manifest is missing. Restore "
            + keys.root()
            + ", or use a different bucket or prefix";
  }

  /**
   * Returns true if the log was restored from the same backup as the given snapshot, and no replica
   * has used it.
   */
  public boolean isUnusedRestore(SnapshotRef snapshot) throws IOException {
    try {
      return isUnusedRestore(group.readRoot(keys.root()), snapshot);
    } catch (CorruptObjectException e) {
      return false;
    }
  }

  private boolean isUnusedRestore(@Nullable StoredRoot stored, SnapshotRef snapshot)
      throws IOException {
    if (stored == null) {
      return false;
    }
    RootManifest root = stored.manifest();
    SnapshotLocation first = root.snapshot();
    // A restore starts the indexes and epochs at the same number, whereas a switch does not.
    return root.version() == 1
        && first != null
        && first.hash().equals(snapshot.hash())
        && first.lastIndex() == root.epoch()
        && group.store().list(keys.nodes()).isEmpty()
        && group.store().listKeys(keys.log()).stream().allMatch(key -> isOfEarlierLog(key, root));
  }

  /** A destroyed group leaves its fence markers behind. */
  private boolean isOfEarlierLog(String key, RootManifest root) {
    return keys.parse(key) instanceof ObjectKeys.ParsedKey.SlotKey at && at.epoch() < root.epoch();
  }

  private String alreadyExistsMessage() {
    return "group "
        + group.name()
        + " already exists at "
        + keys.root()
        + "; use a different bucket, prefix (quorate.s3.prefix) or group name";
  }

  /**
   * Creates the group, replacing an {@linkplain #isUnusedRestore(SnapshotRef) unused restore}.
   *
   * @param leader the initial leader; another replica takes over if it does not start
   */
  public void createGroup(NodeId leader, GroupSeed seed, int partBytes) throws IOException {
    NewLog log = newLog(leader);
    String error = existingGroupError(log.previous());
    if (!error.isEmpty() && !isUnusedRestore(log.previous(), seed.snapshot())) {
      throw new StartException(error);
    }
    if (!log.create(
        seed.epoch(),
        seed.snapshot(),
        partBytes,
        parts -> write(seed, parts),
        root -> writeRoot(log, root))) {
      throw new StartException(alreadyExistsMessage());
    }
  }

  /** Creates the group without a backup, as if its first leader had crashed before any write. */
  public void createEmptyGroup(NodeId leader) throws IOException {
    NewLog log = newLog(leader);
    String error = existingGroupError(log.previous());
    if (error.isEmpty() && log.previous() == null) {
      error = leftoverError(keys.snapshots());
    }
    if (!error.isEmpty()) {
      throw new StartException(error);
    }
    if (!writeRoot(log, log.emptyRoot())) {
      throw new StartException(alreadyExistsMessage());
    }
  }

  private NewLog newLog(NodeId leader) throws IOException {
    try {
      var creator = new LeaderId(leader, UUID.randomUUID());
      return new NewLog(
          group, group.readRoot(keys.root()), UUID.randomUUID(), creator, UUID::randomUUID);
    } catch (CorruptObjectException e) {
      throw new StartException(alreadyExistsMessage());
    }
  }

  private boolean writeRoot(NewLog log, RootManifest root) throws IOException {
    if (group.compareAndSet(log.previous(), root)) {
      return true;
    }
    // A retry fails if the first attempt succeeded, and a replica may have taken over since then.
    try {
      StoredRoot stored = group.readRoot(keys.root());
      if (stored == null) {
        throw new IOException(
            keys.root() + " was reported both as existing and as missing. Run the command again");
      }
      return stored.manifest().group().equals(log.id());
    } catch (CorruptObjectException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static SnapshotRef write(GroupSeed seed, PartsOutputStream parts) throws IOException {
    MessageDigest digest = Checksums.sha256();
    try (OutputStream out = new DigestOutputStream(parts, digest)) {
      seed.state().writeTo(out);
    }
    SnapshotRef draft = seed.snapshot();
    return draft.completed(parts.sizeBytes(), digest.digest());
  }
}
