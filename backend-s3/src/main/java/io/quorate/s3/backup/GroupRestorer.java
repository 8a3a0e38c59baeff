// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPart;
import io.quorate.s3.request.BlockingStore;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.UUID;

/**
 * Creates a group from a backup by uploading the snapshot and then writing the root manifest. The
 * group exists only once the root manifest is stored, so an earlier failure leaves only
 * unreferenced objects behind.
 */
public final class GroupRestorer {
  private final BlockingStore calls;
  private final ObjectKeys keys;
  private final GroupId name;

  /**
   * Creates a restorer for the named group, without checking whether the group already exists.
   *
   * @param prefix the configured key prefix
   */
  public GroupRestorer(ObjectStore store, String prefix, GroupId name) {
    this.calls = BlockingStore.forBackups(store);
    this.keys = new ObjectKeys(prefix, name);
    this.name = name;
  }

  /** Returns an error message if the group already exists, or an empty string otherwise. */
  public String existingGroupError() throws IOException {
    return calls.get(keys.root()) == null ? "" : alreadyExistsMessage();
  }

  private String alreadyExistsMessage() {
    return "group "
        + name
        + " already exists at "
        + keys.root()
        + "; choose another bucket, quorate.s3.prefix or group";
  }

  /**
   * Creates the group.
   *
   * @param leader the initial leader; another replica takes over if it does not start
   */
  public void createGroup(NodeId leader, GroupSeed seed, int partBytes) throws IOException {
    if (!existingGroupError().isEmpty()) {
      throw new StartException(alreadyExistsMessage());
    }
    UUID group = UUID.randomUUID();
    LeaderId first = new LeaderId(leader, UUID.randomUUID());
    SnapshotRef draft = seed.snapshot();
    // The snapshot's size is not known yet, but writing a part requires only the slot, epoch and
    // nonce.
    SnapshotLocation location =
        new SnapshotLocation(
            draft.slot(),
            draft.epoch(),
            UUID.randomUUID().getLeastSignificantBits(),
            draft.hash(),
            draft.lastIndex(),
            0);
    PartsOutputStream parts =
        new PartsOutputStream(
            calls,
            partBytes,
            (part, bytes) ->
                new ObjectRequest.Put(
                    keys.part(location, part),
                    SnapshotPart.bytes(group, first.incarnation(), location, part, bytes)));
    boolean referenced = false;
    try {
      SnapshotRef snapshot = write(seed, parts);
      SnapshotManifest manifest = new SnapshotManifest(snapshot, partBytes);
      calls.put(keys.manifest(location), manifest.bytes(group, first.incarnation()));
      RootManifest root =
          RootManifest.fromSnapshot(
              name,
              group,
              UUID.randomUUID(),
              seed.epoch(),
              first,
              manifest.location(location.nonce()),
              snapshot.timeFloorNanos());
      // A request that got no response may still be executed later, so the parts may be deleted
      // only if the store definitely rejects this write.
      referenced = true;
      if (!calls.create(keys.root(), root.bytes())) {
        referenced = false;
        throw new StartException(alreadyExistsMessage());
      }
    } finally {
      if (!referenced) {
        parts.awaitUploads();
        remove(location, parts.parts());
      }
    }
  }

  private static SnapshotRef write(GroupSeed seed, PartsOutputStream parts) throws IOException {
    MessageDigest sum = Checksums.sha256();
    try (OutputStream out = new DigestOutputStream(parts, sum)) {
      seed.state().writeTo(out);
    }
    SnapshotRef draft = seed.snapshot();
    return draft.completed(parts.sizeBytes(), sum.digest());
  }

  /**
   * Tries to delete the snapshot. A leader's garbage collector later removes any remaining objects.
   */
  private void remove(SnapshotLocation location, int parts) {
    BlockingStore.cleanUp(() -> {
      calls.delete(keys.manifest(location));
      for (int part = 0; part < parts; part++) {
        calls.delete(keys.part(location, part));
      }
    });
  }
}
