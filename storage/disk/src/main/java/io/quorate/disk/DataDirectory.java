// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DirectoryLock;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.files.DirectoryLockedException;
import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OperatingSystem;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of one replica, locked while it is open.
 *
 * <pre>
 * identity     format, group, node, incarnation, backend
 * backend      the last backend switch, if there was one
 * deleting     the identity file, while the replica is being deleted
 * destroyed    the ids of destroyed groups that have used this directory
 * lock         held by the process that uses the directory
 * marker       the {@link SyncMarker}
 * members      the group's membership, and the recorded starts of this and other members
 * results      hashes of the latest results, used to check the next replay
 * state-machine  the name of the state machine
 * log/         entries and hard state, in RocksDB or in segment files
 * snapshots/   one file per snapshot
 * native/      RocksDB's native library, if temporary files cannot be written or executed
 * recovering/  staging area for all of the above while a replica recovers from a lost disk
 * </pre>
 *
 * <p>Every error is a {@link StorageFault} whose message gives the path and the fix.
 */
public final class DataDirectory implements AutoCloseable {

  private static final String RECOVERING = "recovering";

  /** Names of the files whose presence shows that a replica has used the directory. */
  private static final List<String> REPLICA_FILES =
      List.of("identity", "log", "marker", "members", "snapshots", "backend");

  private final Path path;
  private volatile DirectoryIdentity identity;
  private final DirectoryLock lock;

  private DataDirectory(Path path, DirectoryIdentity identity, DirectoryLock lock) {
    this.path = path;

    this.identity = identity;
    this.lock = lock;
  }

  /**
   * Opens and locks a replica's directory, creating it on first start. The identity file is durable
   * on return.
   *
   * @param path a directory used only by this replica, usually {@code <data-dir>/<group>/<node>}
   * @param backend the backend that must own the directory, or null to accept any
   */
  public static DataDirectory open(
      Path path, GroupId group, NodeId node, @Nullable String backend) {
    try {
      // A new replica must not take the last descriptors from those that are running.
      FileDescriptors.requireSpare();
      DurableFiles.createDirectories(path);
    } catch (FileDescriptors.ExhaustedException e) {
      throw toStorageFault(path, "open it", e);
    } catch (IOException e) {
      throw toStorageFault(path, "create it", e);
    }
    return lock(
        path,
        () -> {
          Path file = path.resolve("identity");
          DirectoryIdentity identity =
              Files.exists(file) ? readIdentity(path) : createIdentity(path, group, node, backend);
          if (!identity.group().equals(group) || !identity.node().equals(node)) {
            throw new StorageFault(
                ("%s belongs to node %s of group %s, not to node %s of group %s; give this "
                        + "node its own directory, or correct its configuration")
                    .formatted(path, identity.node(), identity.group(), node, group));
          }
          if (identity.switched() && !Files.exists(backendFile(path))) {
            // Refuse to start without the record of the last backend switch. Otherwise, the replica
            // would repeat the switch, which would discard its log and its votes.
            throw new StorageFault(
                backendFile(path)
                    + " is missing; move the data directory aside and run"
                    + " 'quorate recover --lost-disk'");
          }
          @Nullable String made = identity.backend();
          if (made != null && backend != null && !made.equals(backend)) {
            throw new StorageFault(
                ("%s was created with the %s backend, but the configuration specifies the"
                        + " %s backend. Set 'backend = %s', or use a different data directory or"
                        + " group name")
                    .formatted(path, made, backend, made));
          }
          raiseFormat(file, identity);
          // The log and the snapshots may be links to another disk.
          List.of(path, path.resolve("log"), path.resolve("snapshots"))
              .forEach(OwnerOnly::restrict);
          // Sync the directory, in case the previous process crashed after creating a file but
          // before syncing it.
          DurableFiles.syncDirectory(path);
          return identity;
        });
  }

  /** Makes earlier releases refuse the directory, because they would misread what is written. */
  private static void raiseFormat(Path file, DirectoryIdentity identity) {
    byte[] current = identity.toText().getBytes(StandardCharsets.UTF_8);
    try {
      if (!Arrays.equals(DurableFiles.read(file), current)) {
        DurableFiles.replace(file, current);
      }
    } catch (IOException e) {
      throw toStorageFault(file, "upgrade its format", e);
    }
  }

  /**
   * Opens an existing directory for inspection. Only the lock file is modified.
   *
   * @param path the replica's directory, which contains {@code identity}
   */
  public static DataDirectory openExisting(Path path) {
    if (!Files.isRegularFile(path.resolve("identity"))) {
      throw new StorageFault(
          path
              + " is not the data directory of a replica: it has no \"identity\" file. "
              + "Specify <data-dir>/<group>/<node>");
    }
    return lock(path, () -> readIdentity(path));
  }

  /** Creates a replica's files in an empty directory. */
  interface Initializer {
    void initialize(Path staging);
  }

  /**
   * Creates the directory of a replica that has lost its disk. The directory may be the root of a
   * volume and contain unrelated files such as {@code lost+found}. The files are staged in a
   * subdirectory and then moved into place. The identity file is moved last, so that a replica
   * cannot start from an incomplete directory.
   */
  static DataDirectory replaceLost(Path path, NodeId node, Initializer initializer) {
    try {
      DurableFiles.createDirectories(path);
    } catch (IOException e) {
      throw toStorageFault(path, "create it", e);
    }
    return lock(
        path,
        () -> {
          Path staging = path.resolve(RECOVERING);
          List<String> found = listReplicaFiles(path);
          if (!found.isEmpty()) {
            throw new StorageFault(
                path
                    + " already contains replica files ("
                    + String.join(", ", found)
                    + "). If these files of "
                    + node
                    + " are outdated or cannot be repaired, move them aside and retry");
          }
          OwnerOnly.restrict(path);
          DurableFiles.delete(staging);
          DurableFiles.createDirectories(staging);
          initialize(staging, initializer);
          for (Path made : DurableFiles.list(staging)) {
            String name = made.getFileName().toString();
            if (!name.equals("identity") && !name.equals("lock")) {
              // Delete any file that an interrupted attempt left behind.
              DurableFiles.delete(path.resolve(name));
              DurableFiles.rename(made, path.resolve(name));
            }
          }
          DurableFiles.rename(staging.resolve("identity"), path.resolve("identity"));
          DurableFiles.delete(staging);
          return readIdentity(path);
        });
  }

  /** Marks the replica's files as incomplete, so that {@link #replaceLost} overwrites them. */
  public void discard() {
    try {
      DurableFiles.createDirectories(path.resolve(RECOVERING));
      DurableFiles.delete(path.resolve("identity"));
      DurableFiles.syncDirectory(path);
    } catch (IOException e) {
      throw toStorageFault(path, "discard it", e);
    }
  }

  /**
   * Runs the initializer in the staging directory. On failure, the staging directory is emptied but
   * not deleted. Its presence marks the recovery as incomplete, which prevents the replica from
   * starting as if it were new.
   */
  private static void initialize(Path staging, Initializer initializer) throws IOException {
    boolean filled = false;
    try {
      initializer.initialize(staging);
      filled = true;
    } finally {
      if (!filled) {
        for (Path piece : DurableFiles.list(staging)) {
          DurableFiles.delete(piece);
        }
      }
    }
  }

  /**
   * Returns the names of the replica files in {@code path}, or an empty list if a replica can be
   * created there.
   */
  static List<String> listReplicaFiles(Path path) {
    boolean interrupted =
        Files.exists(path.resolve(RECOVERING)) && !Files.exists(path.resolve("identity"));
    return interrupted
        ? List.of()
        : REPLICA_FILES.stream().filter(name -> Files.exists(path.resolve(name))).toList();
  }

  /** Returns the identity of the replica that owns this directory. */
  public DirectoryIdentity identity() {
    return identity;
  }

  /**
   * Returns the backend that is recorded in the identity file, or null if there is none. This
   * method does not lock the directory.
   */
  static @Nullable String storedBackend(Path path) {
    try {
      return Files.exists(path.resolve("identity")) ? readIdentity(path).backend() : null;
    } catch (IOException e) {
      throw toStorageFault(path, "read it", e);
    }
  }

  /** Durably records that the given backend owns this directory after a backend switch. */
  void assignTo(String backend) {
    var changed =
        new DirectoryIdentity(
            identity.group(),
            identity.node(),
            identity.incarnation(),
            backend,
            /* switched= */ true);
    Path file = path.resolve("identity");
    try {
      DurableFiles.replace(file, changed.toText().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw toStorageFault(file, "write it", e);
    }
    identity = changed;
  }

  static Path backendFile(Path directory) {
    return directory.resolve("backend");
  }

  public Path path() {
    return path;
  }

  Path log() {
    return path.resolve("log");
  }

  Path marker() {
    return path.resolve("marker");
  }

  Path members() {
    return members(path);
  }

  static Path members(Path path) {
    return path.resolve("members");
  }

  Path results() {
    return path.resolve("results");
  }

  Path stateMachineName() {
    return path.resolve("state-machine");
  }

  Path snapshots() {
    return path.resolve("snapshots");
  }

  /** Releases the lock. The stores in this directory must be closed first. */
  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw toStorageFault(path, "release its lock", e);
    }
  }

  interface IdentityReader {
    DirectoryIdentity read() throws IOException;
  }

  private static StorageFault lockedFault(Path path, String holder) {
    String problem = path + " is in use by " + holder;
    return new StorageFault(
        problem + "; stop that replica, or use another directory",
        new DirectoryLockedException(problem));
  }

  static DataDirectory lock(Path path, IdentityReader reader) {
    try {
      DirectoryLock lock = DirectoryLock.acquire(path, "lock", holder -> lockedFault(path, holder));
      try {
        return new DataDirectory(path, reader.read(), lock);
      } catch (Throwable e) {
        try (lock) {
          throw e;
        }
      }
    } catch (IOException e) {
      throw toStorageFault(path, "lock it", e);
    }
  }

  private static DirectoryIdentity createIdentity(
      Path path, GroupId group, NodeId node, @Nullable String backend) throws IOException {
    if (Files.exists(path.resolve(DataDirectoryDeleter.DELETING))) {
      throw new StorageFault(
          "the deletion of "
              + path
              + " was interrupted; call QuorateHost.forceDelete to complete it, or"
              + " 'quorate admin destroy' with --node if the group was being destroyed");
    }
    if (Files.exists(path.resolve(RECOVERING))) {
      throw new StorageFault(
          "the recovery of "
              + path
              + " was interrupted; run 'quorate recover --lost-disk' or 'quorate admin restore'"
              + " again to complete it");
    }
    if (Files.exists(path.resolve("log")) || Files.exists(path.resolve("marker"))) {
      throw new StorageFault(
          path
              + " contains a log but no \"identity\" file; restore the file from a backup, or"
              + " move the directory aside and run 'quorate recover --lost-disk'");
    }
    Files.deleteIfExists(path.resolve("state-machine")); // It may remain from an earlier replica.
    byte[] random = new byte[16];
    new SecureRandom().nextBytes(random);
    DirectoryIdentity identity =
        new DirectoryIdentity(
            group, node, HexFormat.of().formatHex(random), backend, /* switched= */ false);
    DurableFiles.replace(
        path.resolve("identity"), identity.toText().getBytes(StandardCharsets.UTF_8));
    return identity;
  }

  private static DirectoryIdentity readIdentity(Path path) throws IOException {
    return readIdentityFile(path.resolve("identity"));
  }

  static DirectoryIdentity readIdentityFile(Path file) throws IOException {
    try {
      // Do not use Files.readString, which throws on malformed UTF-8. Corruption is reported more
      // clearly by the checksum verification.
      return DirectoryIdentity.parse(new String(DurableFiles.read(file), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw new StorageFault(
          "%s cannot be used: %s; restore it from a backup, or use the release that wrote it"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  /** Converts a file system error to a fault whose message suggests a fix. */
  public static StorageFault toStorageFault(Path path, String operation, IOException cause) {
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    String remedy = "check the disk";
    if (cause instanceof AccessDeniedException || reason.contains("Permission denied")) {
      reason = "permission denied";
      remedy = "make it writable for user " + System.getProperty("user.name");
    } else if (cause instanceof FileSystemException && findNonDirectory(path) != null) {
      reason = findNonDirectory(path) + " is a file";
      remedy = "choose another data directory";
    } else if (OperatingSystem.isDiskFull(reason)) {
      reason = "the disk is full";
      remedy = "free some space";
    } else if (reason.contains("Read-only file system")) {
      reason = "the file system is mounted read-only";
      remedy = "remount the file system read-write";
    } else if (FileDescriptors.isExhausted(reason)) {
      remedy = FileDescriptors.HINT;
    }
    return new StorageFault(
        "cannot use %s: failed to %s: %s; %s".formatted(path, operation, reason, remedy), cause);
  }

  private static @Nullable Path findNonDirectory(Path path) {
    for (Path at = path; at != null; at = at.getParent()) {
      if (Files.isRegularFile(at)) {
        return at;
      }
    }
    return null;
  }
}
