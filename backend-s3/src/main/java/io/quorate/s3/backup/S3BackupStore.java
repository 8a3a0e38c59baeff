// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.snapshot.BlockInputStream;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.plugin.BackupStore;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.BlockingObjectStoreClient.PendingRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores backups in a bucket.
 *
 * <pre>
 * {prefix}/{name}/{attempt}-{part}
 * {prefix}/{name}/manifest           written last: "parts=ATTEMPT NUMBER", then the manifest
 * </pre>
 *
 * <p>A backup exists only once its manifest does, regardless of which parts are present.
 */
public final class S3BackupStore implements BackupStore {
  private static final int PART_BYTES = 8 << 20;
  private static final String MANIFEST = "/manifest";
  private static final String HEADER_PREFIX = "parts=";
  private static final Pattern BACKUP_KEY_PATTERN =
      Pattern.compile("manifest|[0-9a-f-]{36}-[0-9]{6,}");

  private final BlockingObjectStoreClient blockingStore;
  private final String address;
  private final String base;

  /**
   * Creates a backup store that takes ownership of an open object store.
   *
   * @param address the location, for use in messages
   * @param prefix the prefix of all keys, without a trailing slash; may be empty
   */
  public S3BackupStore(ObjectStore store, String address, String prefix) {
    this.blockingStore = BlockingObjectStoreClient.forBackups(store);
    this.address = address;
    this.base = prefix.isEmpty() ? "" : prefix + "/";
  }

  @Override
  public String describe(String name) {
    return address + "/" + name;
  }

  @Override
  public SortedMap<String, Boolean> list() throws IOException {
    SortedMap<String, Boolean> found = new TreeMap<>();
    for (String key : blockingStore.listKeys(base)) {
      String[] names = key.substring(base.length()).split("/", -1);
      if (names.length == 2) {
        found.merge(names[0], MANIFEST.equals("/" + names[1]), Boolean::logicalOr);
      }
    }
    return found;
  }

  @Override
  public Draft create(String name, byte[] manifest) throws IOException {
    if (blockingStore.get(base + name + MANIFEST) != null) {
      throw new IOException(describe(name) + " already exists; choose another name");
    }
    return new BackupUpload(name, manifest);
  }

  private static String partSuffix(String attempt, int number) {
    return "/" + attempt + "-" + String.format(Locale.ROOT, "%06d", number);
  }

  @Override
  public byte @Nullable [] manifest(String name) throws IOException {
    byte[] object = blockingStore.get(base + name + MANIFEST);
    if (object == null) {
      return null;
    }
    int start = Math.min(firstLine(object).length() + 1, object.length);
    return Arrays.copyOfRange(object, start, object.length);
  }

  /**
   * Returns the header line, which contains the upload's attempt ID and the number of parts. If
   * there is no newline, the whole object is treated as the header and the manifest is empty.
   */
  private static String firstLine(byte[] object) {
    String text = new String(object, StandardCharsets.ISO_8859_1);
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }

  @Override
  public InputStream content(String name) throws IOException {
    byte[] object = blockingStore.get(base + name + MANIFEST);
    if (object == null) {
      throw new IOException("backup not found: " + describe(name));
    }
    String[] words = firstLine(object).split(" ", -1);
    try {
      if (words.length == 2 && words[0].startsWith(HEADER_PREFIX)) {
        return new PartsInputStream(
            name, words[0].substring(HEADER_PREFIX.length()), Integer.parseInt(words[1], 10));
      }
    } catch (NumberFormatException e) {
      // Fall through to the malformed header error below.
    }
    throw new DamagedBackup(describe(name), "the header of its manifest is malformed");
  }

  @Override
  public void delete(String name) throws IOException {
    // Delete the manifest first, so that a partially deleted backup never looks complete.
    blockingStore.delete(base + name + MANIFEST);
    blockingStore.deleteAll(listKeys(name));
  }

  /**
   * Lists the object keys of the given backup, excluding other backups that are nested under its
   * path.
   */
  private List<String> listKeys(String name) throws IOException {
    String prefix = base + name + "/";
    return blockingStore.listKeys(prefix).stream()
        .filter(key -> BACKUP_KEY_PATTERN.matcher(key.substring(prefix.length())).matches())
        .toList();
  }

  @Override
  public void close() {
    blockingStore.close();
  }

  /** A backup upload in progress. The backup becomes visible when its manifest is written. */
  private final class BackupUpload implements Draft {
    private final String name;
    private final byte[] manifest;
    private final String attempt = UUID.randomUUID().toString();
    private final PartsOutputStream out;

    /**
     * Whether a manifest that refers to these parts has been written, or may still be written by a
     * request that got no response.
     */
    private boolean referenced;

    BackupUpload(String name, byte[] manifest) {
      this.name = name;
      this.manifest = manifest;
      this.out =
          new PartsOutputStream(
              blockingStore,
              PART_BYTES,
              (part, bytes) ->
                  new ObjectRequest.Put(base + name + partSuffix(attempt, part), bytes));
    }

    @Override
    public OutputStream content() {
      return out;
    }

    @Override
    public void publish() throws IOException {
      out.close();
      ByteArrayOutputStream object = new ByteArrayOutputStream();
      object.writeBytes(
          (HEADER_PREFIX + attempt + " " + out.parts() + "\n")
              .getBytes(StandardCharsets.ISO_8859_1));
      object.writeBytes(manifest);
      // Keep the uploaded parts from now on, unless the store definitely rejects the manifest. A
      // write that gets no response may still be executed later.
      referenced = true;
      if (!blockingStore.create(base + name + MANIFEST, object.toByteArray())) {
        referenced = false;
        throw new IOException(describe(name) + " was created concurrently by another writer");
      }
      // Delete parts left by other upload attempts, which can no longer complete. The backup is
      // already complete, so a failure here is ignored.
      BlockingObjectStoreClient.cleanUp(() ->
          blockingStore.deleteAll(
              listKeys(name).stream()
                  .filter(key -> !key.contains(attempt) && !key.endsWith(MANIFEST))
                  .toList()));
    }

    @Override
    public void close() {
      if (!referenced) {
        out.discard();
      }
    }
  }

  /** Reads the parts in sequence and prefetches the next one. */
  private final class PartsInputStream extends BlockInputStream {
    private final String name;
    private final String attempt;
    private final int parts;
    private @Nullable PendingRequest prefetched;
    private int next;

    PartsInputStream(String name, String attempt, int parts) {
      this.name = name;
      this.attempt = attempt;
      this.parts = parts;
    }

    private PendingRequest fetch(int number) {
      return blockingStore.submitGet(base + name + partSuffix(attempt, number));
    }

    @Override
    protected byte @Nullable [] nextBlock() throws IOException {
      if (next == parts) {
        return null;
      }
      byte[] part = blockingStore.awaitObject(prefetched == null ? fetch(next) : prefetched);
      prefetched = next + 1 < parts ? fetch(next + 1) : null;
      if (part == null) {
        throw new DamagedBackup(
            describe(name), "part " + (next + 1) + " of " + parts + " is missing");
      }
      next++;
      return part;
    }
  }
}
