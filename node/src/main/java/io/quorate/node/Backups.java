// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.ConfigFactory;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatch;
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

/**
 * Copies of whole groups, in files or elsewhere: takes them while the group runs, proves them, and
 * makes new groups of them, of any backend.
 *
 * <pre>{@code
 * Backups backups = Backups.configured(Path.of("quorate.conf"), Map.of());
 * backups.take(client, "/backups/monday", BackupProgress.NONE);
 * backups.verify("/backups/monday", BackupProgress.NONE);
 * }</pre>
 *
 * <p>Names of backups are paths, or addresses such as {@code s3://bucket/prefix/monday}. All
 * methods block, and end with an {@link InterruptedIOException} when their thread is interrupted.
 */
public final class Backups {
  private static final int COPY_BYTES = 1 << 16;

  private final ConfigDocument settings;

  private Backups(ConfigDocument settings) {
    this.settings = settings;
  }

  /** Backups in files, and in buckets that are reached as the environment says. */
  public static Backups unconfigured() {
    return new Backups(new ConfigDocument(ConfigFactory.empty()));
  }

  /**
   * Backups in files, and in buckets that are reached as a configuration says.
   *
   * @param overrides as for {@link QuorateConfig#load(Path, NodeId, Map)}
   */
  public static Backups configured(Path config, Map<String, String> overrides) {
    return new Backups(new ConfigDocument(ConfigSource.read(config, overrides)));
  }

  /**
   * What {@link #take} would do.
   *
   * @param from the replica that would be asked first
   * @param to where the backup would be
   * @param aboutBytes size of that replica's newest snapshot; 0 if it has none
   */
  public record Intent(ReplicaReport from, String to, long aboutBytes) {}

  /** Finds out what {@link #take} would do; changes nothing. */
  public Intent intend(QuorateClient client, String to) throws IOException {
    BackupPlaces.Named named = named(to);
    try (BackupStore store = place(named).open()) {
      requireFree(store, named.name());
      ReplicaReport from = BackupSource.of(client).candidates().getFirst();
      SnapshotRef newest = from.snapshot();
      return new Intent(
          from, store.describe(named.name()), newest == null ? 0 : newest.sizeBytes());
    }
  }

  private static void requireFree(BackupStore store, String name) throws IOException {
    if (store.manifest(name) != null) {
      throw new IOException(
          store.describe(name) + " exists already: name another one, or remove it first");
    }
  }

  /**
   * Backs a running group up: everything that was acknowledged before the call is in it. Taken from
   * a follower if there is one; if that fails, from the next replica.
   *
   * @param to name of the backup; there must be none of this name
   */
  public BackupManifest take(QuorateClient client, String to, BackupProgress progress)
      throws IOException {
    BackupPlaces.Named named = named(to);
    try (BackupStore store = place(named).open()) {
      return take(client, GroupIdentity.UNKNOWN, store, named.name(), progress);
    }
  }

  /** Skips replicas that do not belong to the wanted group, if its id is known. */
  static BackupManifest take(
      QuorateClient client,
      GroupIdentity wanted,
      BackupStore store,
      String name,
      BackupProgress progress)
      throws IOException {
    requireFree(store, name);
    BackupSource source = BackupSource.of(client);
    List<String> failures = new ArrayList<>();
    for (ReplicaReport from : source.candidates()) {
      if (wanted.isKnown() && !wanted.equals(BackupSource.groupId(from))) {
        failures.add(
            from.protocol().self()
                + " has no group id or belongs to another group of the same name: correct the"
                + " addresses in quorate.members");
        continue;
      }
      LentSnapshot snapshot;
      BackupManifest manifest;
      try {
        progress.begins(from.protocol().self() + " writes a snapshot");
        snapshot = source.snapshot(from);
        manifest = manifest(from, BackupSource.groupId(from), snapshot);
      } catch (IOException e) {
        failures.add(unlessInterrupted(e));
        continue;
      }
      try {
        write(store, name, manifest, snapshot, progress);
        return manifest;
      } catch (UncheckedIOException e) { // of the replica; the place fails otherwise
        failures.add(unlessInterrupted(Objects.requireNonNullElse(e.getCause(), e)));
      }
    }
    throw new IOException("no replica could be backed up: " + String.join("; ", failures));
  }

  private static String unlessInterrupted(Throwable failure) throws InterruptedIOException {
    if (failure instanceof InterruptedIOException interrupted) {
      throw interrupted;
    }
    return String.valueOf(failure.getMessage());
  }

  private static BackupManifest manifest(
      ReplicaReport from, GroupIdentity groupId, LentSnapshot snapshot) throws IOException {
    SnapshotHeader header = snapshot.header();
    return new BackupManifest(
        Objects.requireNonNullElse(
            Backups.class.getPackage().getImplementationVersion(), "development"),
        header.group(),
        from.backend(),
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        header.slot(),
        Math.max(header.epoch(), from.protocol().epoch()),
        header.lastIndex(),
        header.timeFloorNanos(),
        header.stateMachine(),
        header.version(),
        snapshot.sizeBytes(),
        snapshot.sha256(),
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
      long unused = content.transferTo(draft.content());
      draft.publish();
    }
  }

  /** What a backup says of itself; its content is not read. */
  public BackupManifest describe(String from) throws IOException {
    BackupPlaces.Named named = named(from);
    try (BackupStore store = place(named).open()) {
      return manifest(store, named.name());
    }
  }

  static BackupManifest manifest(BackupStore store, String name) throws IOException {
    byte[] found = store.manifest(name);
    if (found == null) {
      throw new IOException("there is no backup " + store.describe(name));
    }
    return BackupManifest.decode(store.describe(name), found);
  }

  /**
   * Reads a backup to its end.
   *
   * @throws DamagedBackup it is not as it was written; says what is wrong
   */
  public BackupManifest verify(String from, BackupProgress progress) throws IOException {
    BackupPlaces.Named named = named(from);
    try (BackupStore store = place(named).open()) {
      BackupManifest manifest = manifest(store, named.name());
      String place = store.describe(named.name());
      try (InputStream in = store.content(named.name())) {
        CheckedContent content =
            new CheckedContent(place, in, manifest.sizeBytes(), manifest.sha256(), progress);
        try {
          read(manifest, content);
        } catch (SnapshotMismatch e) { // of a later release, unless it is damaged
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
      throw new CorruptSnapshot("its content is the " + header + ", and not what it describes");
    }
    for (SnapshotSection section : SnapshotSection.values()) {
      if (section != SnapshotSection.OUTBOX || snapshot.hasOutbox()) {
        snapshot.section(section).close(); // which reads and checks all of it
      }
    }
    snapshot.finish();
  }

  /**
   * Finds out how a backup becomes a new group; changes nothing before {@link
   * RestorePlan#carryOut}.
   *
   * @param config of the new group: its name, backend and members may be other ones
   * @param node only this member; empty: all that have addresses of this machine
   * @param restore number of the restore, where members are prepared on several machines: that of
   *     the plan which was carried out first; empty: this one is the first
   */
  public RestorePlan planRestore(
      String from,
      Path config,
      Map<String, String> overrides,
      Optional<NodeId> node,
      OptionalLong restore)
      throws IOException {
    BackupPlaces.Named named = named(from);
    BackupPlugin.Place place = place(named);
    try (BackupStore store = place.open()) {
      return RestorePlan.of(
          place,
          named.name(),
          store.describe(named.name()),
          manifest(store, named.name()),
          ConfigSource.read(config, overrides),
          node,
          restore);
    }
  }

  private static BackupPlaces.Named named(String address) {
    try {
      return BackupPlaces.Named.of(address);
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private BackupPlugin.Place place(BackupPlaces.Named named) {
    BackupPlugin.Place place;
    try {
      place = BackupPlaces.configure(named.place(), settings.section(ConfigSource.ROOT));
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
    if (!settings.problems().isEmpty()) {
      throw new ConfigurationException(settings.problems());
    }
    return place;
  }
}
