// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.plugin.BackupStore;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.HardState;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.GroupObjects;
import io.quorate.s3.request.GroupObjects.StoredRoot;
import io.quorate.s3.request.WaitStrategy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates and retires a group's log in an object store for a backend switch. Each operation takes
 * effect atomically, through a conditional write of the root manifest. This class is thread-safe if
 * its random generator is thread-safe.
 *
 * <p>Invariant: the ID of every log that was ever created at this location is either in the root or
 * has an archived tombstone. A delayed replica therefore cannot create a log for a second time.
 */
public final class S3RemoteLogManager implements RemoteLogManager {
  private static final int RETIRE_ATTEMPTS_MAX = 8;
  private static final Pattern LOG_ID = Pattern.compile("[0-9a-f-]{36}");

  /** Provides the object store. */
  @FunctionalInterface
  public interface StoreProvider {
    /** Opens the store for one operation. The caller closes it. */
    ObjectStore open() throws IOException;

    /** Returns a name that identifies the store, such as its endpoint and bucket. */
    default String name() {
      return "";
    }

    /** Returns the strategy for waiting for responses from the store. */
    default WaitStrategy waitStrategy() {
      return WaitStrategy.SYSTEM;
    }

    /** Verifies that the store is safe for a group. The default implementation does nothing. */
    default void verify(ObjectStore store, ObjectKeys keys) throws IOException {}

    /** Opens the backups under a prefix, or returns null if no command could restore them. */
    default @Nullable BackupStore openBackups(String prefix) throws IOException {
      return null;
    }
  }

  private final StoreProvider storeProvider;
  private final ObjectKeys keys;
  private final GroupId name;
  private final int partBytes;
  private final RandomGenerator random;

  /**
   * Creates an instance without opening the store.
   *
   * @param prefix the configured key prefix
   * @param partBytes the maximum number of snapshot bytes in one object
   * @param random the source of nonces, which must not repeat across replicas or restarts
   */
  public S3RemoteLogManager(
      StoreProvider storeProvider,
      String prefix,
      GroupId name,
      int partBytes,
      RandomGenerator random) {
    this.storeProvider = storeProvider;
    this.keys = new ObjectKeys(prefix, name);
    this.name = name;
    this.partBytes = partBytes;
    this.random = random;
  }

  @Override
  public boolean hasSameLocation(RemoteLogManager other) {
    return other instanceof S3RemoteLogManager log
        && storeProvider.name().equals(log.storeProvider.name())
        && keys.prefix().equals(log.keys.prefix());
  }

  @Override
  public @Nullable UUID id() throws IOException {
    LogState state = state();
    return state == null || state.retired() ? null : state.id();
  }

  @Override
  public @Nullable LogState state() throws IOException {
    try (ObjectStore store = storeProvider.open()) {
      StoredRoot root = readRootOrFailQuickly(store);
      return root == null
          ? null
          : new LogState(
              root.manifest().group(),
              root.manifest().epoch(),
              root.manifest().isRetired(),
              root.manifest().retiredBy());
    }
  }

  @Override
  public @Nullable LogState lastSeen(byte[] hardState) {
    HardState seen = HardState.decode(hardState);
    return seen.version() == 0 ? null : LogState.live(seen.group(), seen.epoch());
  }

  @Override
  public void checkVacant() throws IOException {
    try (ObjectStore store = storeProvider.open()) {
      BlockingObjectStoreClient blockingStore = forChecks(store);
      StoredRoot root = readRootOrFailQuickly(store);
      if (root != null && !root.manifest().isRetired()) {
        throw new IOException(
            "group "
                + name
                + " already has a log at "
                + keys.prefix()
                + ". Choose another bucket or quorate.s3.prefix");
      }
      if (root == null
          && !(blockingStore.list(keys.log()).isEmpty()
              && blockingStore.list(keys.snapshots()).isEmpty())) {
        throw new IOException(
            keys.prefix()
                + " contains objects of an earlier log whose root manifest is missing. "
                + keys.reuseInstructions());
      }
      // A backend switch cannot be undone, so always verify write access first, even if s3.probe is
      // disabled.
      String scratch = keys.probes() + randomId();
      blockingStore.put(scratch, new byte[1]);
      blockingStore.delete(scratch);
      storeProvider.verify(store, keys);
    }
  }

  @Override
  public void writeMarker(UUID marker) throws IOException {
    try (var store = forChecks(storeProvider.open())) {
      store.put(keys.probes() + marker, new byte[1]);
    }
  }

  @Override
  public boolean hasMarker(UUID marker) throws IOException {
    try (var store = forChecks(storeProvider.open())) {
      return store.get(keys.probes() + marker) != null;
    }
  }

  @Override
  public void deleteMarker(UUID marker) throws IOException {
    try (var store = forChecks(storeProvider.open())) {
      store.delete(keys.probes() + marker);
    }
  }

  @Override
  public void create(
      UUID id,
      long epoch,
      List<NodeId> members,
      SnapshotRef snapshot,
      SnapshotStore.Content content)
      throws IOException {
    try (GroupObjects objects = openForSwitch()) {
      StoredRoot previous = read(objects, keys.root());
      if (lastRootOf(id, previous, objects) != null) {
        return;
      }
      if (previous != null) {
        archive(previous.manifest(), objects);
      }
      // Name the first member as the leader, so that it takes over without waiting for a timeout.
      LeaderId leader = new LeaderId(members.getFirst(), randomId());
      var _ =
          new NewLog(objects, previous, id, leader, this::randomId)
              .create(
                  epoch,
                  snapshot,
                  partBytes,
                  parts -> {
                    content.writeTo(parts);
                    return snapshot;
                  },
                  root ->
                      objects.compareAndSet(previous, root)
                          || usesSnapshotOf(root, readWinner(id, objects)));
    }
  }

  private static boolean usesSnapshotOf(RootManifest root, RootManifest winner) {
    return !winner.isRetired()
        && (Objects.equals(root.snapshot(), winner.snapshot())
            || Objects.equals(root.snapshot(), winner.previousSnapshot()));
  }

  /**
   * Copies a retired log's tombstone to a permanent key, so that a new log can overwrite the root
   * manifest.
   */
  private void archive(RootManifest root, GroupObjects objects) throws IOException {
    if (!root.isRetired()) {
      throw new IOException(
          "another group named "
              + name
              + " was created during the backend switch. Stop that group's replicas and delete"
              + " all objects under "
              + keys.prefix());
    }
    objects.store().put(keys.retired(root.group()), root.encode());
  }

  /**
   * Reads the log's root manifest after the conditional write to create it has failed. The manifest
   * was then written either by another replica or by an earlier attempt of the same request.
   */
  private RootManifest readWinner(UUID id, GroupObjects objects) throws IOException {
    StoredRoot winner = lastRootOf(id, read(objects, keys.root()), objects);
    if (winner == null) {
      throw new IOException(keys.root() + " was modified while the new log was being created");
    }
    return winner.manifest();
  }

  @Override
  public void retire(UUID id, String successor, GroupIdentity group) throws IOException {
    var _ = retireAndClean(id, successor, group);
  }

  @Override
  public void destroy(UUID id, GroupIdentity group) throws IOException {
    deleteBackups(id, group); // A repeated call may no longer find the log.
    List<String> kept = retireAndClean(id, RootManifest.DESTROYED, group);
    if (!kept.isEmpty()) {
      throw new IOException(
          "kept the damaged snapshots "
              + String.join(", ", kept)
              + ", which may belong to another log. Delete their objects, and try again");
    }
  }

  @Override
  public @Nullable String keepBackup(UUID id, byte[] manifest, SnapshotStore.Content content)
      throws IOException {
    try (BackupStore backups = storeProvider.openBackups(keys.backups())) {
      String backup = id.toString();
      if (backups == null || !id.equals(id()) || backups.manifest(backup) != null) {
        return null;
      }
      try (BackupStore.Draft draft = backups.create(backup, manifest)) {
        content.writeTo(draft.content());
        draft.publish();
      }
      return backups.describe(backup);
    }
  }

  /** Deletes the backups of a log, and those of the group's earlier logs at this location. */
  private void deleteBackups(UUID id, GroupIdentity group) throws IOException {
    try (BackupStore backups = storeProvider.openBackups(keys.backups())) {
      if (backups == null) {
        return;
      }
      for (String backup : backups.list().keySet()) {
        if (backup.equals(id.toString()) || isOfEarlierLog(backups, backup, group)) {
          backups.delete(backup);
        }
      }
    }
  }

  private boolean isOfEarlierLog(BackupStore backups, String backup, GroupIdentity group)
      throws IOException {
    // An operator chose any other name, and the live log's backup may still be being written.
    if (!LOG_ID.matcher(backup).matches() || backup.equals(String.valueOf(id()))) {
      return false;
    }
    byte[] manifest = backups.manifest(backup);
    return manifest == null
        || (group.isKnown()
            && group.equals(BackupManifest.decode(backups.describe(backup), manifest).groupId()));
  }

  /** Returns the result of {@link RetiredLogCleaner#run}. */
  private List<String> retireAndClean(UUID id, String successor, GroupIdentity group)
      throws IOException {
    try (GroupObjects objects = openForSwitch()) {
      RootManifest tombstone = writeTombstone(id, successor, group, objects);
      return tombstone == null
          ? List.of()
          : new RetiredLogCleaner(objects.store(), keys, tombstone).run();
    }
  }

  @Override
  public SortedMap<NodeId, String> registeredAddresses(UUID id) throws IOException {
    try (GroupObjects objects = openForSwitch()) {
      SortedMap<NodeId, String> addresses = objects.addresses(id::equals);
      addresses.values().removeIf(String::isEmpty);
      return addresses;
    }
  }

  @Override
  public List<LogSeal> findSeals(UUID id) throws IOException {
    if (!id.equals(id())) {
      return List.of();
    }
    List<LogSeal> seals = new ArrayList<>();
    try (GroupObjects objects = openForSwitch()) {
      objects.visit(
          objects.store().listKeys(keys.log()),
          (key, logId, object) -> {
            // An earlier log at this location may have left objects.
            if (logId.equals(id)) {
              addSeals(objects.decodeSlot(key, id, object), seals);
            }
          },
          (key, problem) -> {});
    }
    return List.copyOf(seals);
  }

  private static void addSeals(LogObject object, List<LogSeal> seals) {
    if (object instanceof LogObject.Data data && data.entry().kind() == EntryKind.COMMANDS) {
      for (Slab.Cursor cursor = new Slab.Cursor().reset(data.entry()); cursor.advance(); ) {
        if (cursor.kind() == CommandKind.SEAL) {
          seals.add(LogSeal.decode(cursor.payload()));
        }
      }
    }
  }

  @Override
  public void preventCreation(UUID id, GroupIdentity group) throws IOException {
    try (GroupObjects objects = openForSwitch()) {
      StoredRoot previous = readExpectedRoot(objects);
      boolean occupied =
          previous == null
              ? !objects.store().list(keys.log()).isEmpty()
              : !previous.manifest().isRetired();
      if (occupied || lastRootOf(id, previous, objects) != null) {
        return;
      }
      if (previous != null) {
        archive(previous.manifest(), objects);
      }
      // The tombstone must own its epoch before it is archived, or its cleanup could delete the
      // entries of a new group. It therefore does not free the location yet.
      var creator = new LeaderId(NodeId.of("none"), randomId());
      RootManifest tombstone =
          new NewLog(objects, previous, id, creator, this::randomId)
              .emptyRoot()
              .toTombstone(randomId(), "unknown", group);
      if (!objects.compareAndSet(previous, tombstone)) {
        readWinner(id, objects);
      }
    }
  }

  /**
   * Replaces the log's root manifest with a tombstone. Returns the tombstone, or null if the log
   * does not exist.
   */
  private @Nullable RootManifest writeTombstone(
      UUID id, String successor, GroupIdentity group, GroupObjects objects) throws IOException {
    for (int attempt = 0; attempt < RETIRE_ATTEMPTS_MAX; attempt++) {
      StoredRoot current = readExpectedRoot(objects);
      StoredRoot root = lastRootOf(id, current, objects);
      if (root == null) {
        return null;
      }
      boolean freesLocation =
          successor.equals(RootManifest.DESTROYED)
              && root.equals(current)
              && !root.manifest().isDestroyed();
      if (root.manifest().isRetired() && !freesLocation) {
        return root.manifest();
      }
      RootManifest tombstone = root.manifest().toTombstone(randomId(), successor, group);
      if (freesLocation) {
        archive(tombstone, objects); // The next group replaces the root without doing so.
      }
      if (objects.compareAndSet(root, tombstone)) {
        return tombstone;
      }
    }
    throw new IOException(
        "cannot mark the old log as retired: too many concurrent updates to " + keys.root());
  }

  /** A store may briefly report the root as missing, and the log would then stay live forever. */
  private @Nullable StoredRoot readExpectedRoot(GroupObjects objects) throws IOException {
    StoredRoot root = read(objects, keys.root());
    if (root != null) {
      return root;
    }
    storeProvider.waitStrategy().sleep(Duration.ofNanos(FatalErrorVerifier.CONFIRMATION_NANOS));
    return read(objects, keys.root());
  }

  /** Returns a log's current root or archived tombstone, or null if the log was never created. */
  private @Nullable StoredRoot lastRootOf(
      UUID id, @Nullable StoredRoot current, GroupObjects objects) throws IOException {
    return current == null || current.manifest().group().equals(id)
        ? current
        : read(objects, keys.retired(id));
  }

  private GroupObjects openForSwitch() throws IOException {
    var store = BlockingObjectStoreClient.forBackendSwitch(storeProvider.open());
    return new GroupObjects(store.with(storeProvider.waitStrategy()), keys, name);
  }

  /** Checks must fail quickly, because other switch requests to the replica wait behind them. */
  private BlockingObjectStoreClient forChecks(ObjectStore store) {
    return BlockingObjectStoreClient.forConnectivityCheck(store).with(storeProvider.waitStrategy());
  }

  private @Nullable StoredRoot readRootOrFailQuickly(ObjectStore store) throws IOException {
    try {
      return read(new GroupObjects(forChecks(store), keys, name), keys.root());
    } catch (IOException e) {
      throw new IOException("cannot read from " + storeProvider.name() + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable StoredRoot read(GroupObjects objects, String key) throws IOException {
    try {
      return objects.readRoot(key);
    } catch (CorruptObjectException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private UUID randomId() {
    return new UUID(random.nextLong(), random.nextLong());
  }
}
