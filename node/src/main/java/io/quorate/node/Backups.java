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
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.snapshot.SnapshotSection;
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
import io.quorate.node.settings.ConfigSource;
import java.io.BufferedInputStream;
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
  private static final int COPY_BYTES = 1 << 16;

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
    BackupStoreResolver.BackupAddress parsed = parseAddress(to);
    try (BackupStore store = resolveLocation(parsed).open()) {
      requireAbsent(store, parsed.name());
      ReplicaReport from = BackupSnapshotRequester.of(client).candidates().getFirst();
      SnapshotRef newest = from.snapshot();
      return new Intent(
          from, store.describe(parsed.name()), newest == null ? 0 : newest.sizeBytes());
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
    BackupStoreResolver.BackupAddress parsed = parseAddress(to);
    try (BackupStore store = resolveLocation(parsed).open()) {
      return take(client, GroupIdentity.UNKNOWN, store, parsed.name(), progress);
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
    BackupStoreResolver.BackupAddress parsed = parseAddress(from);
    try (BackupStore store = resolveLocation(parsed).open()) {
      return manifest(store, parsed.name());
    }
  }

  static BackupManifest manifest(BackupStore store, String name) throws IOException {
    byte[] found = store.manifest(name);
    if (found == null) {
      throw new IOException("backup not found: " + store.describe(name));
    }
    return BackupManifest.decode(store.describe(name), found);
  }

  /**
   * Reads an entire backup and verifies its checksums.
   *
   * @throws DamagedBackup if the backup is corrupt
   */
  public BackupManifest verify(String from, BackupProgress progress) throws IOException {
    BackupStoreResolver.BackupAddress parsed = parseAddress(from);
    try (BackupStore store = resolveLocation(parsed).open()) {
      BackupManifest manifest = manifest(store, parsed.name());
      String place = store.describe(parsed.name());
      try (InputStream in = store.content(parsed.name())) {
        CheckedContent content =
            new CheckedContent(place, in, manifest.sizeBytes(), manifest.sha256(), progress);
        try {
          read(manifest, content);
        } catch (SnapshotMismatchException e) {
          // The backup is either corrupt or from a later release. Verify the checksum to find out
          // which.
          content.prove();
          throw e;
        }
        return manifest;
      } catch (UncheckedIOException e) {
        throw e.getCause();
      } catch (CorruptSnapshot e) {
        throw new DamagedBackup(place, String.valueOf(e.getMessage()));
      }
    }
  }

  private static void read(BackupManifest manifest, CheckedContent content) throws IOException {
    SnapshotInput snapshot = new SnapshotInput(new BufferedInputStream(content, COPY_BYTES));
    SnapshotHeader header = snapshot.header();
    if (!header.group().equals(manifest.group())
        || header.slot() != manifest.slot()
        || header.lastIndex() != manifest.index()) {
      throw new CorruptSnapshot("the snapshot header does not match the manifest: " + header);
    }
    for (SnapshotSection section : snapshot.sections()) {
      snapshot.openSection(section).close(); // Closing the section reads and verifies all of it.
    }
    snapshot.finish();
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
    BackupStoreResolver.BackupAddress parsed = parseAddress(from);
    BackupPlugin.Place place = resolveLocation(parsed);
    try (BackupStore store = place.open()) {
      return RestorePlan.of(
          place,
          parsed.name(),
          store.describe(parsed.name()),
          manifest(store, parsed.name()),
          ConfigSource.read(config, overrides),
          node,
          restore);
    }
  }

  /** Opens the content of a backup, which the caller must have verified. */
  InputStream open(String from) throws IOException {
    BackupStoreResolver.BackupAddress parsed = parseAddress(from);
    BackupStore store = resolveLocation(parsed).open();
    try {
      return new BufferedInputStream(store.content(parsed.name()), COPY_BYTES) {
        @Override
        public void close() throws IOException {
          try (store) {
            super.close();
          }
        }
      };
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static BackupStoreResolver.BackupAddress parseAddress(String address) {
    try {
      return BackupStoreResolver.BackupAddress.of(address);
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private BackupPlugin.Place resolveLocation(BackupStoreResolver.BackupAddress parsed) {
    BackupPlugin.Place place;
    try {
      place = BackupStoreResolver.configure(parsed.location(), settings.section(ConfigSource.ROOT));
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
    if (!settings.problems().isEmpty()) {
      throw new ConfigurationException(settings.problems());
    }
    return place;
  }
}
