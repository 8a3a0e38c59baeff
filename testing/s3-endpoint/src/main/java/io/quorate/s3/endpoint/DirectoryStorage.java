// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static io.quorate.s3.folder.ObjectFileStorage.sync;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import io.quorate.core.log.Checksums;
import io.quorate.node.files.OwnerOnly;
import io.quorate.s3.folder.KeyPathMapper;
import io.quorate.s3.folder.ObjectFileStorage;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores objects in a directory, one file of raw content per object, in the layout of {@link
 * ObjectFileStorage}.
 *
 * <p>Metadata, such as headers and multipart ETags, is in a file in {@code about/}. That file
 * records the object's modification time, so it matches only the version it was written for, even
 * after a crash or a write by another program. {@code buckets/} has one file per created bucket,
 * and {@code received/} holds uploads that are not objects yet.
 */
final class DirectoryStorage implements ContentStorage {
  private static final String HEADER = "header.";

  /** Directories served by this process, tracked here because file locks are process-wide. */
  private static final Set<Path> OPEN_DIRECTORIES = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final ObjectFileStorage files;
  private final Path metadataDirectory;
  private final Path buckets;
  private final Path received;
  private final FileChannel lock;
  private final AtomicLong receivedCount = new AtomicLong();

  private DirectoryStorage(Path directory, FileChannel lock) throws IOException {
    this.directory = directory;
    this.lock = lock;
    files = new ObjectFileStorage(directory);
    metadataDirectory = OwnerOnly.createDirectories(directory.resolve("about"));
    buckets = OwnerOnly.createDirectories(directory.resolve("buckets"));
    received = OwnerOnly.createDirectories(directory.resolve("received"));
    sync(directory);
    for (Path remaining : MoreFiles.listFiles(received)) {
      Files.delete(remaining);
    }
  }

  /**
   * Opens a directory, creating it if necessary.
   *
   * @throws IOException if the directory cannot be used; the message names it
   */
  static DirectoryStorage open(Path directory) throws IOException {
    try {
      OwnerOnly.createDirectories(directory);
      Path real = directory.toRealPath();
      if (!OPEN_DIRECTORIES.add(real)) {
        throw new IOException("already in use by another server in this process");
      }
      DirectoryStorage storage = null;
      FileChannel lock = null;
      try {
        lock = lock(real);
        storage = new DirectoryStorage(real, lock);
        return storage;
      } finally {
        if (storage == null) {
          release(real, lock);
        }
      }
    } catch (IOException e) {
      throw new IOException(
          "cannot serve directory %s (%s); choose a writable directory that is not in use"
              .formatted(directory, ObjectFileStorage.errorMessage(e)),
          e);
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve("served"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = channel.tryLock();
    if (lock == null) {
      channel.close();
      throw new IOException("already in use by another process");
    }
    return channel;
  }

  private static void release(Path directory, @Nullable FileChannel lock) {
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      // Safe to ignore: the lock file is empty, and the lock is released when the process exits.
    }
    OPEN_DIRECTORIES.remove(directory);
  }

  /**
   * Object content that is stored in a file. The path becomes invalid when the file is moved by
   * {@code claim} or stored as an object.
   */
  private record FileContent(Path file, long size) implements ObjectContent {
    @Override
    public ByteSource bytes() {
      return com.google.common.io.Files.asByteSource(file.toFile());
    }

    @Override
    public ObjectContent claim() throws IOException {
      Path other = file.resolveSibling(file.getFileName() + ".claimed");
      return new FileContent(Files.move(file, other), size);
    }

    @Override
    public void discard() {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        // Ignore the failure, because the file is deleted the next time the server starts.
      }
    }
  }

  @Override
  public Map<String, StoredObject> objects() throws IOException {
    Map<String, StoredObject> objects = new HashMap<>();
    Path root = directory.resolve("objects");
    List<Path> found;
    try (Stream<Path> paths = Files.walk(root)) {
      found = paths.filter(path -> path.toString().endsWith(KeyPathMapper.SUFFIX)).toList();
    }
    for (Path file : found) {
      List<String> names = new ArrayList<>();
      root.relativize(file).forEach(name -> names.add(name.toString()));
      objects.put(KeyPathMapper.toKey(names), read(file));
    }
    for (Path file : MoreFiles.listFiles(metadataDirectory)) {
      if (!loadMetadata(file, objects)) {
        Files.delete(file);
      }
    }
    return objects;
  }

  private static StoredObject read(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    Instant modified = attributes.lastModifiedTime().toInstant();
    return new StoredObject(
        new FileContent(file, attributes.size()), null, modified, new TreeMap<>(), List.of());
  }

  @Override
  public @Nullable StoredObject find(String key) throws IOException {
    try {
      return read(files.path(KeyPathMapper.toPathSegments(key)));
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /**
   * Loads a metadata file and adds the metadata to the matching object. Returns false if no object
   * matches.
   */
  private static boolean loadMetadata(Path file, Map<String, StoredObject> objects)
      throws IOException {
    Properties properties = new Properties();
    try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      properties.load(in);
    } catch (IllegalArgumentException e) {
      return false; // The metadata file is truncated, so its object was never published.
    }
    String key = properties.getProperty("key", "");
    StoredObject object = objects.get(key);
    if (object == null
        || !object.modified().toString().equals(properties.getProperty("modified"))
        || !Long.toString(object.content().size()).equals(properties.getProperty("size"))) {
      return false;
    }
    TreeMap<String, String> headers = new TreeMap<>();
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith(HEADER)) {
        headers.put(name.substring(HEADER.length()), properties.getProperty(name));
      }
    }
    objects.put(
        key,
        new StoredObject(
            object.content(),
            properties.getProperty("etag"),
            object.modified(),
            headers,
            Stream.of(properties.getProperty("parts", "").split(","))
                .filter(size -> !size.isEmpty())
                .map(Long::valueOf)
                .toList()));
    return true;
  }

  @Override
  public Map<String, Instant> buckets() throws IOException {
    Map<String, Instant> found = new HashMap<>();
    for (Path file : MoreFiles.listFiles(buckets)) {
      found.put(
          KeyPathMapper.toKey(List.of(String.valueOf(file.getFileName()))),
          Files.getLastModifiedTime(file).toInstant());
    }
    return found;
  }

  @Override
  public ObjectContent receive(InputStream in) throws IOException {
    Path file = received.resolve(Long.toString(receivedCount.incrementAndGet()));
    FileContent bytes = null;
    try (OutputStream out = new FileOutputStream(file.toFile())) {
      bytes = new FileContent(file, in.transferTo(out));
      return bytes;
    } finally {
      if (bytes == null) {
        // Delete the partially written file to free its disk space.
        Files.deleteIfExists(file);
      }
    }
  }

  @Override
  public ObjectContent concatenate(List<ObjectContent> parts) throws IOException {
    try (InputStream in =
        ByteSource.concat(parts.stream().map(ObjectContent::bytes).toList()).openStream()) {
      return receive(in);
    }
  }

  @Override
  public ObjectContent store(String key, StoredObject fresh) throws IOException, S3ErrorException {
    List<String> names = KeyPathMapper.toPathSegments(key);
    if (!KeyPathMapper.isWithinNameLimit(names)) {
      throw new S3ErrorException(
          400,
          "KeyTooLongError",
          "a segment of this key is too long for a file name; split it with slashes, "
              + "or run the server without --folder");
    }
    Path file = ((FileContent) fresh.content()).file;
    Files.setLastModifiedTime(file, FileTime.from(fresh.modified()));
    sync(file);
    if (fresh.needsMetadataFile()) {
      writeMetadata(key, fresh);
    }
    files.publish(file, names);
    return new FileContent(files.path(names), fresh.content().size());
  }

  private void writeMetadata(String key, StoredObject object) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("key", key);
    properties.setProperty("modified", object.modified().toString());
    properties.setProperty("size", Long.toString(object.content().size()));
    properties.setProperty("etag", String.valueOf(object.etag()));
    properties.setProperty(
        "parts", object.parts().stream().map(String::valueOf).collect(Collectors.joining(",")));
    object.headers().forEach((name, value) -> properties.setProperty(HEADER + name, value));
    Path file = metadataFile(key, object);
    try (Writer out = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
      properties.store(out, null);
    }
    sync(file);
    sync(metadataDirectory);
  }

  private Path metadataFile(String key, StoredObject object) {
    byte[] hash = Checksums.sha256().digest(key.getBytes(StandardCharsets.UTF_8));
    return metadataDirectory.resolve(
        HexFormat.of().formatHex(hash, 0, 16) + "-" + object.modified().toEpochMilli());
  }

  @Override
  public void removeMetadata(String key, StoredObject old) {
    try {
      if (old.needsMetadataFile()) {
        Files.deleteIfExists(metadataFile(key, old));
      }
    } catch (IOException e) {
      // Ignore the failure, because the file is unused and is deleted the next time the server
      // starts.
    }
  }

  @Override
  public void delete(String key, StoredObject old) throws IOException {
    files.delete(KeyPathMapper.toPathSegments(key));
    removeMetadata(key, old);
  }

  @Override
  public void createBucket(String bucket) throws IOException {
    Path file = buckets.resolve(KeyPathMapper.toPathSegments(bucket).get(0));
    if (!Files.exists(file)) {
      Files.createFile(file);
      sync(buckets);
    }
  }

  @Override
  public void removeBucket(String bucket) throws IOException {
    Files.deleteIfExists(buckets.resolve(KeyPathMapper.toPathSegments(bucket).get(0)));
    sync(buckets);
  }

  @Override
  public void close() {
    release(directory, lock);
  }
}
