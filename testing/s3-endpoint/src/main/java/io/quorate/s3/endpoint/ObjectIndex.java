// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.core.log.Checksums;
import io.quorate.s3.folder.ObjectFileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of all objects, sorted by the UTF-8 bytes of their stored keys ({@code bucket/key}).
 * Reads and conditional writes are atomic per key. Thread-safe.
 */
final class ObjectIndex {
  /** A condition that always holds. */
  static final Condition NONE = present -> {};

  private static final int LOCKS = 1024;

  private final ContentStorage storage;
  private final boolean randomEtags;
  private final ConcurrentSkipListMap<String, StoredObject> objects =
      new ConcurrentSkipListMap<>(ObjectIndex::compare);
  private final ConcurrentSkipListMap<String, Instant> buckets = new ConcurrentSkipListMap<>();
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();
  private final AtomicLong newestMillis = new AtomicLong();
  private volatile @Nullable String storageFailure;

  ObjectIndex(ContentStorage storage, boolean randomEtags) throws IOException {
    this.randomEtags = randomEtags;
    this.storage = storage;
    objects.putAll(storage.objects());
    buckets.putAll(storage.buckets());
  }

  /** An action that runs while an object's key is locked. */
  interface ObjectAction<T extends @Nullable Object> {
    /**
     * Runs the action.
     *
     * @param object the object, or null if it does not exist
     */
    T apply(@Nullable StoredObject object) throws IOException, S3ErrorException;
  }

  /** A precondition for changing an object. */
  interface Condition {
    /**
     * Checks the precondition.
     *
     * @param present the current object, or null if there is none
     * @throws S3ErrorException if the precondition fails
     */
    void check(@Nullable StoredObject present) throws S3ErrorException;
  }

  /** Compares in UTF-8 byte order, as S3 does. Java's string order differs for surrogate pairs. */
  static int compare(String a, String b) {
    int length = Math.min(a.length(), b.length());
    for (int i = 0; i < length; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        return Character.isSurrogate(x) == Character.isSurrogate(y)
            ? Character.compare(x, y)
            : Boolean.compare(Character.isSurrogate(x), Character.isSurrogate(y));
      }
    }
    return Integer.compare(a.length(), b.length());
  }

  <T extends @Nullable Object> T withObject(String key, ObjectAction<T> action)
      throws S3ErrorException {
    return withKeyLock(key, () -> action.apply(getWithEtag(key)));
  }

  /** Stores an object if the condition holds. With persistent storage, it is durable on return. */
  StoredObject put(
      String key, UploadedContent body, SortedMap<String, String> headers, Condition condition)
      throws S3ErrorException {
    return withKeyLock(
        key,
        () -> {
          StoredObject old = checkCondition(key, condition);
          String etag =
              randomEtags ? '"' + UUID.randomUUID().toString().replace("-", "") + '"' : body.etag();
          StoredObject newObject =
              new StoredObject(body.content(), etag, nextTimestamp(), headers, body.parts());
          try {
            StoredObject stored = newObject.withContent(storage.store(key, newObject));
            objects.put(key, stored);
            if (old != null) {
              storage.removeMetadata(key, old);
            }
            return stored;
          } catch (IOException e) {
            reload(key, old, newObject);
            throw e;
          }
        });
  }

  /** Deletes an object if the condition holds. */
  void delete(String key, Condition condition) throws S3ErrorException {
    @Nullable StoredObject _ =
        withKeyLock(
            key,
            () -> {
              StoredObject old = checkCondition(key, condition);
              if (old != null) {
                try {
                  storage.delete(key, old);
                  objects.remove(key);
                } catch (IOException e) {
                  reload(key, old, old);
                  throw e;
                }
              }
              return old;
            });
  }

  private @Nullable StoredObject checkCondition(String key, Condition condition)
      throws IOException, S3ErrorException {
    if (condition.equals(NONE)) {
      // Return the index entry directly, because an unconditional request does not need the ETag,
      // which may be expensive to compute.
      return objects.get(key);
    }
    StoredObject present = getWithEtag(key);
    condition.check(present);
    return present;
  }

  /**
   * Reloads the index entry after a failed write or delete. The storage may then contain the old
   * object, the new object or neither.
   */
  private void reload(String key, @Nullable StoredObject old, StoredObject newObject)
      throws IOException {
    StoredObject existing = storage.find(key);
    if (existing == null) {
      objects.remove(key);
    } else if (old == null || !existing.modified().equals(old.modified())) {
      objects.put(key, newObject.withContent(existing.content()));
    }
  }

  /** Returns a copy of all stored keys. */
  List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  /** Returns a live view of the objects starting at the given stored key. */
  NavigableMap<String, StoredObject> tailMap(String key) {
    return objects.tailMap(key, true);
  }

  /** Returns the buckets that were created explicitly or contain objects, with creation times. */
  SortedMap<String, Instant> buckets() {
    SortedMap<String, Instant> found = new TreeMap<>(buckets);
    Map.Entry<String, StoredObject> next = objects.firstEntry();
    while (next != null) {
      String bucket = next.getKey().substring(0, next.getKey().indexOf('/'));
      found.putIfAbsent(bucket, next.getValue().modified());
      next = objects.ceilingEntry(bucket + (char) ('/' + 1));
    }
    return found;
  }

  void createBucket(String bucket) throws S3ErrorException {
    var _ =
        withKeyLock(
            bucket,
            () -> {
              storage.createBucket(bucket);
              return buckets.computeIfAbsent(bucket, name -> nextTimestamp());
            });
  }

  void removeBucket(String bucket) throws S3ErrorException {
    @Nullable Instant _ =
        withKeyLock(
            bucket,
            () -> {
              String first = objects.ceilingKey(bucket + "/");
              if (first != null && first.startsWith(bucket + "/")) {
                throw new S3ErrorException(
                    409, "BucketNotEmpty", "The bucket you tried to delete is not empty");
              }
              storage.removeBucket(bucket);
              return buckets.remove(bucket);
            });
  }

  /** Receives the content of an object or part. */
  UploadedContent receive(InputStream in) throws S3ErrorException {
    return callStorage(() -> UploadedContent.from(in, storage));
  }

  /** Retains a request's content beyond the end of the request. */
  ObjectContent claim(UploadedContent body) throws S3ErrorException {
    return callStorage(() -> body.content().claim());
  }

  ObjectContent concatenate(List<ObjectContent> parts) throws S3ErrorException {
    return callStorage(() -> storage.concatenate(parts));
  }

  /**
   * Returns the object and computes its ETag if necessary. For a file that existed before the
   * server started, the first call may read the whole file.
   */
  private @Nullable StoredObject getWithEtag(String key) throws IOException {
    StoredObject object = objects.get(key);
    if (object == null || object.etag() != null) {
      return object;
    }
    MessageDigest md5 = Checksums.digest("MD5");
    object.content().bytes().copyTo(new DigestOutputStream(OutputStream.nullOutputStream(), md5));
    StoredObject complete = object.withEtag(UploadedContent.quoted(md5.digest()));
    objects.put(key, complete);
    return complete;
  }

  /** Returns a strictly increasing timestamp, which distinguishes versions of the same key. */
  private Instant nextTimestamp() {
    return Instant.ofEpochMilli(
        newestMillis.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis())));
  }

  private interface StorageAction<T extends @Nullable Object> {
    T run() throws IOException, S3ErrorException;
  }

  private <T extends @Nullable Object> T withKeyLock(String key, StorageAction<T> work)
      throws S3ErrorException {
    synchronized (locks.get(Math.floorMod(key.hashCode(), LOCKS))) {
      return callStorage(work);
    }
  }

  private <T extends @Nullable Object> T callStorage(StorageAction<T> work)
      throws S3ErrorException {
    String fault = storageFailure;
    if (fault != null) {
      throw new S3ErrorException(403, "AccessDenied", fault);
    }
    try {
      return work.run();
    } catch (ObjectFileStorage.SyncFailedException e) {
      String failed =
          "fsync failed on the server (%s); check the disk, then restart the server"
              .formatted(ObjectFileStorage.errorMessage(e));
      storageFailure = failed;
      throw S3ErrorException.internal(failed);
    } catch (IOException e) {
      throw S3ErrorException.of(e);
    }
  }
}
