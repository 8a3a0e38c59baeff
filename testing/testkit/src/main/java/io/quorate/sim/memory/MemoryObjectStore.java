// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.memory;

import io.quorate.core.log.Checksums;
import io.quorate.core.port.ObjectCounters;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe in-memory object store that executes requests on the calling thread. As on most S3
 * servers, equal content has equal ETags, except in a {@linkplain Bucket#directory directory
 * bucket}.
 */
public final class MemoryObjectStore implements ObjectStore {
  private static final int PAGE_KEYS = 1000;

  /** The objects, shared by the stores that are opened on them. */
  public static final class Bucket {
    private final TreeMap<String, StoredObject> objects = new TreeMap<>();
    private final boolean directory;
    private long writes;

    /** Creates a bucket that lists any prefix, in key order. */
    public Bucket() {
      this(false);
    }

    private Bucket(boolean directory) {
      this.directory = directory;
    }

    /**
     * Returns a bucket with the rules of S3 Express: a prefix must end with a slash, listings are
     * not in key order, and every write has a new ETag.
     */
    public static Bucket directory() {
      return new Bucket(true);
    }

    /** Opens a store on this bucket; several may be open at once. */
    public MemoryObjectStore open() {
      return new MemoryObjectStore(this);
    }

    private synchronized ObjectResult execute(ObjectRequest request, String etag) {
      StoredObject existing = objects.get(request.key());
      return switch (request) {
        case ObjectRequest.Get get -> read(existing, get.unlessEtag());
        case ObjectRequest.Create create ->
            existing == null
                ? write(create.key(), create.bytes(), etag)
                : new ObjectResult.PreconditionFailed();
        case ObjectRequest.Replace replace -> replace(existing, replace, etag);
        case ObjectRequest.Put put -> write(put.key(), put.bytes(), etag);
        case ObjectRequest.Delete delete -> {
          objects.remove(delete.key());
          yield new ObjectResult.Deleted();
        }
        case ObjectRequest.List list ->
            directory && !list.listsDirectory()
                ? new ObjectResult.Refused("prefix " + list.key() + " must end with a slash")
                : list(list.key(), list.continuation());
      };
    }

    private static ObjectResult read(@Nullable StoredObject existing, @Nullable String unlessEtag) {
      if (existing == null) {
        return new ObjectResult.Absent();
      }
      return existing.etag.equals(unlessEtag)
          ? new ObjectResult.Unchanged()
          : new ObjectResult.Found(existing.bytes.clone(), existing.etag);
    }

    private ObjectResult replace(
        @Nullable StoredObject existing, ObjectRequest.Replace replace, String etag) {
      if (existing == null) {
        return new ObjectResult.Absent();
      }
      return existing.etag.equals(replace.etag())
          ? write(replace.key(), replace.bytes(), etag)
          : new ObjectResult.PreconditionFailed();
    }

    private ObjectResult write(String key, byte[] bytes, String hash) {
      writes++;
      String etag = directory ? "\"" + writes + "\"" : hash;
      objects.put(key, new StoredObject(bytes, etag));
      return new ObjectResult.Stored(etag);
    }

    private ObjectResult list(String prefix, @Nullable String continuation) {
      List<ObjectResult.Item> items = new ArrayList<>();
      String from = continuation == null ? prefix : continuation;
      for (var object : objects.tailMap(from, continuation == null).entrySet()) {
        if (!object.getKey().startsWith(prefix)) {
          break;
        }
        if (items.size() == PAGE_KEYS) {
          return new ObjectResult.Listed(
              directory ? items.reversed() : items, items.get(PAGE_KEYS - 1).key());
        }
        items.add(new ObjectResult.Item(object.getKey(), object.getValue().bytes.length));
      }
      return new ObjectResult.Listed(directory ? items.reversed() : items, null);
    }
  }

  private record StoredObject(byte[] bytes, String etag) {}

  private final Bucket bucket;
  private final ObjectCounters counters = new ObjectCounters();
  private volatile boolean closed;

  private MemoryObjectStore(Bucket bucket) {
    this.bucket = bucket;
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    ObjectResult result =
        closed
            ? new ObjectResult.Unclear("the store was closed")
            : bucket.execute(request, request.mutates() ? Checksums.etag(request.bytes()) : "");
    counters.count(request, result);
    listener.onDone(result);
  }

  @Override
  public SortedMap<String, Long> counters() {
    return counters.snapshot();
  }

  @Override
  public void close() {
    closed = true;
  }
}
