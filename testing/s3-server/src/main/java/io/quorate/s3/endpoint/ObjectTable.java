// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.s3.folder.ObjectFiles;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * All objects, in the order of the bytes of their stored keys, which begin with the bucket and a
 * slash. Each look at an object, and each conditional change, is atomic for its key. Safe for
 * several threads.
 */
final class ObjectTable {
  /** Holds always. */
  static final Condition NONE = present -> {};

  private static final int LOCKS = 1024;

  private final Storage storage;
  private final ConcurrentSkipListMap<String, StoredObject> objects =
      new ConcurrentSkipListMap<>(ObjectTable::compare);
  private final ConcurrentSkipListMap<String, Instant> buckets = new ConcurrentSkipListMap<>();
  private final List<Object> locks = new ArrayList<>();
  private final AtomicLong newestMillis = new AtomicLong();
  private volatile @Nullable String broken;

  ObjectTable(Storage storage) throws IOException {
    this.storage = storage;
    objects.putAll(storage.objects());
    buckets.putAll(storage.buckets());
    for (int i = 0; i < LOCKS; i++) {
      locks.add(new Object());
    }
  }

  /** What is done with an object while nobody changes it. */
  interface Look<T extends @Nullable Object> {
    /**
     * Does it.
     *
     * @param object null: there is none
     */
    T at(@Nullable StoredObject object) throws IOException, S3Error;
  }

  /** What must hold of an object that is to be changed. */
  interface Condition {
    /**
     * Checks it.
     *
     * @param present null: there is none
     * @throws S3Error if it does not hold
     */
    void check(@Nullable StoredObject present) throws S3Error;
  }

  /** Compares as S3 does, by UTF-8: Java would put what needs two chars before some others. */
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

  <T extends @Nullable Object> T look(String key, Look<T> look) throws S3Error {
    return alone(key, () -> look.at(present(key)));
  }

  /** Stores an object under a condition; it is durable on return if the storage is. */
  StoredObject put(
      String key, Received body, SortedMap<String, String> headers, Condition condition)
      throws S3Error {
    return alone(
        key,
        () -> {
          StoredObject old = judge(key, condition);
          StoredObject fresh =
              new StoredObject(body.content(), body.etag(), now(), headers, body.parts());
          try {
            StoredObject stored = fresh.withContent(storage.keep(key, fresh));
            objects.put(key, stored);
            if (old != null) {
              storage.forget(key, old);
            }
            return stored;
          } catch (IOException e) {
            lookAgain(key, old, fresh);
            throw e;
          }
        });
  }

  /** Deletes an object under a condition. */
  void delete(String key, Condition condition) throws S3Error {
    @Nullable StoredObject unused =
        alone(
            key,
            () -> {
              StoredObject old = judge(key, condition);
              if (old != null) {
                try {
                  storage.delete(key, old);
                  objects.remove(key);
                } catch (IOException e) {
                  lookAgain(key, old, old);
                  throw e;
                }
              }
              return old;
            });
  }

  private @Nullable StoredObject judge(String key, Condition condition)
      throws IOException, S3Error {
    if (condition.equals(NONE)) {
      return objects.get(key); // whose ETag nobody needs
    }
    StoredObject present = present(key);
    condition.check(present);
    return present;
  }

  /** A change failed half-way: what is there is the old object, the fresh one, or none. */
  private void lookAgain(String key, @Nullable StoredObject old, StoredObject fresh)
      throws IOException {
    StoredObject there = storage.find(key);
    if (there == null) {
      objects.remove(key);
    } else if (old == null || !there.modified().equals(old.modified())) {
      objects.put(key, fresh.withContent(there.content()));
    }
  }

  /** All stored keys of this moment. */
  List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  /** The objects from a stored key on, as they change. */
  NavigableMap<String, StoredObject> from(String key) {
    return objects.tailMap(key, true);
  }

  /** Buckets that were made or hold objects, and since when. */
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

  void makeBucket(String bucket) throws S3Error {
    Instant unused =
        alone(
            bucket,
            () -> {
              storage.makeBucket(bucket);
              return buckets.computeIfAbsent(bucket, name -> now());
            });
  }

  void removeBucket(String bucket) throws S3Error {
    @Nullable Instant unused =
        alone(
            bucket,
            () -> {
              String first = objects.ceilingKey(bucket + "/");
              if (first != null && first.startsWith(bucket + "/")) {
                throw new S3Error(
                    409, "BucketNotEmpty", "The bucket you tried to delete is not empty");
              }
              storage.removeBucket(bucket);
              return buckets.remove(bucket);
            });
  }

  /** Takes in what becomes an object, or a part of one. */
  Received receive(InputStream in) throws S3Error {
    return guarded(() -> Received.from(in, storage));
  }

  /** Content of a request that is to outlive it. */
  Content claim(Received body) throws S3Error {
    return guarded(() -> body.content().claim());
  }

  Content join(List<Content> parts) throws S3Error {
    return guarded(() -> storage.join(parts));
  }

  /** An object with its ETag; the first who asks for that of an old file reads all of it. */
  private @Nullable StoredObject present(String key) throws IOException {
    StoredObject object = objects.get(key);
    if (object == null || object.etag() != null) {
      return object;
    }
    Content content = object.content();
    try (InputStream in = content.open(0, content.size())) {
      StoredObject complete = object.withEtag(Received.etag(in));
      objects.put(key, complete);
      return complete;
    }
  }

  /** Later than all before: two objects of a key are never taken for each other. */
  private Instant now() {
    return Instant.ofEpochMilli(
        newestMillis.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis())));
  }

  private interface Work<T extends @Nullable Object> {
    T run() throws IOException, S3Error;
  }

  private <T extends @Nullable Object> T alone(String key, Work<T> work) throws S3Error {
    synchronized (locks.get(Math.floorMod(key.hashCode(), LOCKS))) {
      return guarded(work);
    }
  }

  private <T extends @Nullable Object> T guarded(Work<T> work) throws S3Error {
    String fault = broken;
    if (fault != null) {
      throw new S3Error(403, "AccessDenied", fault);
    }
    try {
      return work.run();
    } catch (ObjectFiles.SyncFailed e) {
      String failed =
          "the disk of this server failed to sync (%s): check the disk, then start again"
              .formatted(ObjectFiles.reason(e));
      broken = failed;
      throw S3Error.internal(failed);
    } catch (IOException e) {
      throw S3Error.of(e);
    }
  }
}
