// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.ConfigFactory;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.CheckedContent;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.backup.LentSnapshot;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.BackupPlugin;
import io.quorate.node.plugin.BackupStore;
import io.quorate.node.recovery.BackupStoreResolver;
import io.quorate.node.recovery.BackupStoreResolver.BackupAddress;
import io.quorate.node.settings.ConfigSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Takes, verifies and restores backups. A backup is taken from a running group and can be restored
 * as a new group with any backend.
 *
 * <pre>{@code
 * Backups backups = Backups.configured(Path.of("quorate.conf"), Map.of());
 * backups.take(client, "/backups/monday", BackupProgress.NONE);
 * backups.verify("/backups/monday", BackupProgress.NONE);
 * }</pre>
 *
 * <p>A backup is identified by a path, or by an address such as {@code s3://bucket/prefix/monday}.
 * All methods block, and throw {@link InterruptedIOException} if the thread is interrupted.
 */
public final class Backups {

  private final ConfigDocument settings;

  private Backups(ConfigDocument settings) {
    this.settings = settings;
  }

  /** Returns an instance that takes its bucket access settings from the environment. */
  public static Backups unconfigured() {
    return new Backups(new ConfigDocument(ConfigFactory.empty()));
  }

  /**
   * Returns an instance that takes its bucket access settings from a configuration file.
   *
   * @param overrides see {@link QuorateConfig#load(Path, NodeId, Map)}
   */
  public static Backups configured(Path config, Map<String, String> overrides) {
    return new Backups(new ConfigDocument(ConfigSource.read(config, overrides)));
  }

  /**
   * The result of a dry run of {@link #take}.
   *
   * @param from the replica that would be tried first
   * @param to the destination of the backup
   * @param aboutBytes the size of that replica's latest snapshot, or 0 if it has none
   */
  public record Intent(ReplicaReport from, String to, long aboutBytes) {}

  /** Performs a dry run of {@link #take}. */
  public Intent intend(QuorateClient client, String to) throws IOException {
    Location location = locate(to);
    try (BackupStore store = location.place().open(ProcessResources.SHARED)) {
      requireAbsent(store, location.name());
      ReplicaReport from = BackupSnapshotRequester.of(client).candidates().getFirst();
      SnapshotRef newest = from.snapshot();
      return new Intent(
          from, store.describe(location.name()), newest == null ? 0 : newest.sizeBytes());
    }
  }

  private static void requireAbsent(BackupStore store, String name) throws IOException {
    if (store.manifest(name) != null) {
      throw new IOException(
          store.describe(name) + " already exists. Choose another name, or remove it first");
    }
  }

  /**
   * Backs up a running group, including every command acknowledged before this call. Followers are
   * preferred as the source. If one replica fails, the next is tried.
   *
   * @param to the path or address of the backup, which must not exist yet
   */
  public BackupManifest take(QuorateClient client, String to, BackupProgress progress)
      throws IOException {
    Location location = locate(to);
    try (BackupStore store = location.place().open(ProcessResources.SHARED)) {
      return take(client, GroupIdentity.UNKNOWN, store, location.name(), progress);
    }
  }

  /** Takes a backup. If the expected group id is known, replicas of other groups are skipped. */
  static BackupManifest take(
      QuorateClient client,
      GroupIdentity expectedGroupId,
      BackupStore store,
      String name,
      BackupProgress progress)
      throws IOException {
    requireAbsent(store, name);
    BackupSnapshotRequester source = BackupSnapshotRequester.of(client);
    List<String> failures = new ArrayList<>();
    for (ReplicaReport from : source.candidates()) {
      if (expectedGroupId.isKnown() && !isSameHistory(expectedGroupId, from.identity())) {
        failures.add(
            from.protocol().self()
                + " has no group id or belongs to another group with the same name. Correct the"
                + " addresses in quorate.members");
        continue;
      }
      LentSnapshot snapshot;
      BackupManifest manifest;
      try {
        progress.begins(from.protocol().self() + " is taking a snapshot");
        snapshot = source.takeSnapshot(from);
        manifest =
            manifest(
                from.backend(),
                from.protocol().epoch(),
                from.identity(),
                snapshot.header(),
                snapshot.sizeBytes(),
                snapshot.sha256());
      } catch (IOException e) {
        failures.add(messageOrRethrowInterrupt(e));
        continue;
      }
      try {
        write(store, name, manifest, snapshot, progress);
        return manifest;
      } catch (UncheckedIOException e) {
        // An unchecked exception means that reading from the replica failed, so try the next
        // replica. The backup store throws checked IOExceptions instead.
        failures.add(messageOrRethrowInterrupt(Objects.requireNonNullElse(e.getCause(), e)));
      }
    }
    throw new IOException(
        "the backup failed on every available replica: " + String.join("; ", failures));
  }

  /** Returns true if both ids are known and identify the same history. */
  static boolean isSameHistory(GroupIdentity first, GroupIdentity second) {
    return GroupHistory.of(first).relationTo(GroupHistory.of(second)) == GroupHistory.Relation.SAME;
  }

  private static String messageOrRethrowInterrupt(Throwable failure) throws InterruptedIOException {
    if (failure instanceof InterruptedIOException interrupted) {
      throw interrupted;
    }
    return String.valueOf(failure.getMessage());
  }

  /** Writes the newest local snapshot as a backup into the object store that a group has left. */
  static void keepBeside(
      RemoteLogManager log, UUID id, SnapshotStore snapshots, String backend, GroupIdentity groupId)
      throws IOException {
    SnapshotRef snapshot = snapshots.list().getLast();
    SnapshotHeader header;
    try (InputStream in = snapshots.open(snapshot)) {
      header = new SnapshotInput(in).header();
    }
    BackupManifest manifest =
        manifest(backend, header.epoch(), groupId, header, snapshot.sizeBytes(), snapshot.sha256());
    String address =
        log.keepBackup(
            id,
            manifest.encode(),
            out -> {
              try (InputStream in = snapshots.open(snapshot)) {
                var _ =
                    new CheckedContent(
                            "the snapshot",
                            in,
                            manifest.sizeBytes(),
                            manifest.sha256(),
                            BackupProgress.NONE)
                        .transferTo(out);
              }
            });
    if (address != null) {
      ReplicaLogger.of(Backups.class)
          .info("kept the state of the switch as the backup {}", address);
    }
  }

  private static BackupManifest manifest(
      String backend,
      long epoch,
      GroupIdentity groupId,
      SnapshotHeader header,
      long sizeBytes,
      byte[] sha256) {
    return new BackupManifest(
        Objects.requireNonNullElse(
            Backups.class.getPackage().getImplementationVersion(), "development"),
        header.group(),
        backend,
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        header.slot(),
        Math.max(header.epoch(), epoch),
        header.lastIndex(),
        header.timeFloorNanos(),
        header.stateMachine(),
        header.version(),
        sizeBytes,
        sha256,
        groupId);
  }

  private static void write(
      BackupStore store,
      String name,
      BackupManifest manifest,
      LentSnapshot snapshot,
      BackupProgress progress)
      throws IOException {
    CheckedContent content =
        new CheckedContent(
            "the snapshot", snapshot, manifest.sizeBytes(), manifest.sha256(), progress);
    try (BackupStore.Draft draft = store.create(name, manifest.encode())) {
      var _ = content.transferTo(draft.content());
      draft.publish();
    }
  }

  /** Returns the manifest of a backup without reading its content. */
  public BackupManifest describe(String from) throws IOException {
    return find(from).manifest();
  }

  /**
   * Reads an entire backup and verifies its checksums.
   *
   * @throws DamagedBackup if the backup is corrupt
   */
  public BackupManifest verify(String from, BackupProgress progress) throws IOException {
    return find(from).verify(progress);
  }

  /**
   * Plans the restore of a backup as a new group. Nothing changes until {@link
   * RestorePlan#carryOut} is called.
   *
   * @param config the new group's configuration; its name, backend and members may differ from the
   *     original's
   * @param node the member to restore, or empty for all members with an address on this machine
   * @param restore empty on the first machine; on further machines, the restore number of the first
   *     machine's plan
   */
  public RestorePlan planRestore(
      String from,
      Path config,
      Map<String, String> overrides,
      Optional<NodeId> node,
      OptionalLong restore)
      throws IOException {
    return RestorePlan.of(find(from), ConfigSource.read(config, overrides), node, restore);
  }

  StoredBackup find(String address) throws IOException {
    Location location = locate(address);
    return StoredBackup.find(location.place(), location.name());
  }

  private record Location(BackupPlugin.Place place, String name) {}

  private Location locate(String address) {
    try {
      BackupAddress parsed = BackupAddress.of(address);
      BackupPlugin.Place place =
          BackupStoreResolver.configure(parsed.location(), settings.section(ConfigSource.ROOT));
      if (!settings.problems().isEmpty()) {
        throw new ConfigurationException(settings.problems());
      }
      return new Location(place, parsed.name());
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }
}
