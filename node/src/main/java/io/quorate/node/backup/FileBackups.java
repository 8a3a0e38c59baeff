// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.node.files.OperatingSystem;
import io.quorate.node.files.OwnerOnly;
import io.quorate.node.plugin.BackupStore;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores backups in a directory. Each is one file that contains the manifest and then the content.
 * An incomplete backup is named {@code .NAME.<random>.part}.
 */
public final class FileBackups implements BackupStore {
  private static final String PART = ".part";

  /**
   * The number of bytes written between syncs. A single large sync at the end would stall log syncs
   * on the same disk.
   */
  private static final long SYNC_BYTES = 8 << 20;

  private final Path backupDirectory;

  /** Creates a store in the given directory, which need not exist yet. */
  public FileBackups(Path backupDirectory) {
    this.backupDirectory = backupDirectory;
  }

  @Override
  public String describe(String name) {
    return backupDirectory.resolve(name).toString();
  }

  @Override
  public SortedMap<String, Boolean> list() throws IOException {
    SortedMap<String, Boolean> found = new TreeMap<>();
    for (Path file : listFiles()) {
      String name = String.valueOf(file.getFileName());
      if (isPartialFile(name)) {
        found.putIfAbsent(finalName(name), false);
      } else if (Files.isRegularFile(file) && !name.startsWith(".")) {
        found.put(name, true);
      }
    }
    return found;
  }

  private static boolean isPartialFile(String name) {
    return name.startsWith(".") && name.endsWith(PART) && finalName(name).length() > 0;
  }

  private static String finalName(String part) {
    int random = part.lastIndexOf('.', part.length() - PART.length() - 1);
    return random < 1 ? "" : part.substring(1, random);
  }

  private List<Path> listFiles() throws IOException {
    if (Files.notExists(backupDirectory)) {
      return List.of();
    }
    if (!Files.isDirectory(backupDirectory)) {
      throw new IOException(backupDirectory + " is a file. Specify a directory for the backups");
    }
    try (Stream<Path> found = Files.list(backupDirectory)) {
      return found.sorted().toList();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list " + backupDirectory + ": " + e.getMessage(), e);
    }
  }

  @Override
  public Draft create(String name, byte[] manifest) throws IOException {
    Path file = backupDirectory.resolve(name);
    requireAbsent(file);
    try {
      createDurably(backupDirectory.toAbsolutePath());
      Path part = backupDirectory.resolve("." + name + "." + UUID.randomUUID() + PART);
      FileDraft draft = new FileDraft(file, part);
      try {
        draft.write(manifest);
      } catch (IOException e) {
        draft.close();
        throw e;
      }
      return draft;
    } catch (IOException e) {
      throw writeError(file, e);
    }
  }

  /**
   * Creates directories and syncs their parents, so that a power failure does not cause the backup
   * to be lost.
   */
  private static void createDurably(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDurably(parent);
      OwnerOnly.createDirectories(directory);
      OperatingSystem.syncDirectory(parent);
    }
  }

  private static void requireAbsent(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(
          file + " is a directory. Specify the path of the backup file to create");
    }
    if (Files.exists(file)) {
      throw new IOException(file + " already exists. Choose another name, or remove it first");
    }
  }

  private static IOException writeError(Path file, IOException e) {
    String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
    return new IOException("cannot write " + file + ": " + reason, e);
  }

  @Override
  public byte @Nullable [] manifest(String name) throws IOException {
    try (InputStream in = open(name)) {
      return readManifest(in);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
  public InputStream content(String name) throws IOException {
    InputStream in = open(name);
    var _ = readManifest(in);
    return in;
  }

  private InputStream open(String name) throws IOException {
    Path file = backupDirectory.resolve(name);
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory. Specify the path of a backup file");
    }
    try {
      return new BufferedInputStream(Files.newInputStream(file), 1 << 16);
    } catch (AccessDeniedException e) {
      throw new IOException("cannot read " + file + ": permission denied", e);
    }
  }

  /** Reads up to the first empty line or the size limit. Decoding rejects an invalid manifest. */
  private static byte[] readManifest(InputStream in) throws IOException {
    ByteArrayOutputStream manifest = new ByteArrayOutputStream();
    int before = 0;
    for (int each = in.read(); each >= 0; each = in.read()) {
      manifest.write(each);
      if ((each == '\n' && before == '\n') || manifest.size() == BackupManifest.BYTES_MAX) {
        break;
      }
      before = each;
    }
    return manifest.toByteArray();
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(backupDirectory.resolve(name));
    deletePartialFiles(name);
  }

  private void deletePartialFiles(String name) throws IOException {
    for (Path file : listFiles()) {
      String part = String.valueOf(file.getFileName());
      if (isPartialFile(part) && finalName(part).equals(name)) {
        Files.deleteIfExists(file);
      }
    }
  }

  @Override
  public void close() {}

  /**
   * A backup file that is being written. It uses a stream rather than a {@code FileChannel},
   * because an interrupt closes a channel, which would be reported as a disk failure.
   */
  private final class FileDraft extends OutputStream implements Draft {
    private final Path file;
    private final Path part;
    private final FileOutputStream out;
    private long unsynced;

    FileDraft(Path file, Path part) throws IOException {
      this.file = file;
      this.part = part;
      this.out = new FileOutputStream(OwnerOnly.createFile(part).toFile());
    }

    @Override
    public OutputStream content() {
      return this;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted while writing the backup");
      }
      try {
        out.write(bytes, offset, length);
        unsynced += length;
        if (unsynced >= SYNC_BYTES) {
          out.getFD().sync();
          unsynced = 0;
        }
      } catch (IOException e) {
        throw writeError(file, e);
      }
    }

    @Override
    public void publish() throws IOException {
      requireAbsent(file);
      try {
        out.getFD().sync();
        out.close();
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        OperatingSystem.syncDirectory(backupDirectory.toAbsolutePath());
        // Delete any temporary files left by earlier attempts to write this backup.
        deletePartialFiles(String.valueOf(file.getFileName()));
      } catch (IOException e) {
        throw writeError(file, e);
      }
    }

    @Override
    public void close() {
      try {
        out.close();
        Files.deleteIfExists(part);
      } catch (IOException e) {
        // Ignore the failure, because a leftover temporary file is never mistaken for a backup.
        return;
      }
    }
  }
}
