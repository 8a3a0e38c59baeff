// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.protocol.store.RootManifestCache.Vacancy;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a group from a backup by uploading the snapshot and then writing the root manifest. The
 * group exists only once the root manifest is stored, so an earlier failure leaves only
 * unreferenced objects behind.
 */
public final class GroupRestorer {
  private final BlockingObjectStoreClient blockingStore;
  private final ObjectKeys keys;
  private final GroupId name;

  /**
   * Creates a restorer for the named group, without checking whether the group already exists.
   *
   * @param prefix the configured key prefix
   */
  public GroupRestorer(ObjectStore store, String prefix, GroupId name) {
    this.blockingStore = BlockingObjectStoreClient.forBackups(store);
    this.keys = new ObjectKeys(prefix, name);
    this.name = name;
  }

  /** Returns an error message if the group already exists, or an empty string otherwise. */
  public String existingGroupError() throws IOException {
    byte[] object = blockingStore.get(keys.root());
    if (object == null) {
      // Snapshots alone may be left from an interrupted restore, which can be repeated.
      return leftoverError(keys.log());
    }
    try {
      RootManifest root = RootManifest.decode(keys.root(), name, object);
      if (root.isDestroyed()) {
        return "";
      }
      return root.isRetired()
          ? root.describeRetirement(keys) + ". " + keys.reuseInstructions()
          : alreadyExistsMessage();
    } catch (CorruptObjectException e) {
      return alreadyExistsMessage();
    }
  }

  /** Returns the tombstone of a destroyed group, or null if the root manifest is none. */
  private @Nullable Vacancy findVacancy() throws IOException {
    if (!(blockingStore.execute(new ObjectRequest.Get(keys.root(), null))
        instanceof ObjectResult.Found found)) {
      return null;
    }
    try {
      RootManifest root = RootManifest.decode(keys.root(), name, found.bytes());
      return root.isDestroyed() ? new Vacancy(root.epoch(), found.etag()) : null;
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  private String leftoverError(String prefix) throws IOException {
    return blockingStore.list(prefix).isEmpty()
        ? ""
        : prefix
            + " contains objects of a log whose root manifest is missing. Restore "
            + keys.root()
            + ", or use a different bucket or prefix";
  }

  /**
   * Returns the ETag of the root manifest if it was restored from the same backup as the given
   * snapshot, and no replica has used it. Otherwise returns null.
   */
  public @Nullable String findUnusedRestore(SnapshotRef snapshot) throws IOException {
    if (!(blockingStore.execute(new ObjectRequest.Get(keys.root(), null))
        instanceof ObjectResult.Found found)) {
      return null;
    }
    try {
      RootManifest root = RootManifest.decode(keys.root(), name, found.bytes());
      SnapshotLocation first = root.snapshot();
      // A restore starts the indexes and epochs at the same number, whereas a switch does not.
      boolean replaceable =
          root.version() == 1
              && first != null
              && first.hash().equals(snapshot.hash())
              && first.lastIndex() == root.epoch()
              && blockingStore.list(keys.nodes()).isEmpty()
              && blockingStore.list(keys.log()).stream()
                  .allMatch(item -> isOfEarlierLog(item, root));
      return replaceable ? found.etag() : null;
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  /** A destroyed group leaves its fence markers behind. */
  private boolean isOfEarlierLog(ObjectResult.Item item, RootManifest root) {
    return keys.parse(item.key()) instanceof ObjectKeys.ParsedKey.SlotKey key
        && key.epoch() < root.epoch();
  }

  private boolean writeRoot(byte[] root, @Nullable String replacedEtag) throws IOException {
    if (replacedEtag == null) {
      return blockingStore.create(keys.root(), root);
    }
    // A retried request fails if its first attempt succeeded.
    return blockingStore.execute(new ObjectRequest.Replace(keys.root(), root, replacedEtag))
            instanceof ObjectResult.Stored
        || Arrays.equals(blockingStore.get(keys.root()), root);
  }

  private String alreadyExistsMessage() {
    return "group "
        + name
        + " already exists at "
        + keys.root()
        + "; use a different bucket, prefix (quorate.s3.prefix) or group name";
  }

  /**
   * Creates the group, replacing an {@linkplain #findUnusedRestore unused restore}.
   *
   * @param leader the initial leader; another replica takes over if it does not start
   */
  public void createGroup(NodeId leader, GroupSeed seed, int partBytes) throws IOException {
    String error = existingGroupError();
    String replacedEtag = error.isEmpty() ? null : findUnusedRestore(seed.snapshot());
    if (!error.isEmpty() && replacedEtag == null) {
      throw new StartException(error);
    }
    Vacancy vacancy = findVacancy();
    long epoch = seed.epoch();
    if (vacancy != null) {
      replacedEtag = vacancy.etag();
      epoch = Math.max(epoch, vacancy.lastEpoch() + 1);
    }
    UUID group = UUID.randomUUID();
    LeaderId initialLeader = new LeaderId(leader, UUID.randomUUID());
    SnapshotUpload upload =
        new SnapshotUpload(
            blockingStore, keys, group, initialLeader.runId(), seed.snapshot(), partBytes);
    boolean referenced = false;
    try {
      SnapshotRef snapshot = write(seed, upload.content());
      SnapshotLocation location = upload.complete(snapshot);
      RootManifest root =
          RootManifest.fromSnapshot(
              name,
              group,
              UUID.randomUUID(),
              epoch,
              initialLeader,
              location,
              snapshot.timeFloorNanos());
      // Keep the uploaded snapshot from now on, unless the store definitely rejects the root
      // manifest. A write that gets no response may still be executed later.
      referenced = true;
      if (!writeRoot(root.encode(), replacedEtag)) {
        referenced = false;
        throw new StartException(alreadyExistsMessage());
      }
    } finally {
      if (!referenced) {
        upload.discard();
      }
    }
  }

  /** Creates the group without a backup, as if its first leader had crashed before any write. */
  public void createEmptyGroup(NodeId leader) throws IOException {
    String error = existingGroupError();
    Vacancy vacancy = findVacancy();
    if (error.isEmpty() && vacancy == null) {
      error = leftoverError(keys.snapshots());
    }
    if (!error.isEmpty()) {
      throw new StartException(error);
    }
    var creator = new LeaderId(leader, UUID.randomUUID());
    RootManifest root =
        RootManifest.initial(
            name,
            UUID.randomUUID(),
            UUID.randomUUID(),
            vacancy == null ? 1 : vacancy.lastEpoch() + 1,
            creator,
            0,
            0); // The first leader sets the time, because this clock may be wrong.
    if (!writeRoot(root.encode(), vacancy == null ? null : vacancy.etag())) {
      throw new StartException(alreadyExistsMessage());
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
