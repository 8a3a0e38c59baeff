// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** An in-memory bucket. As in real stores, equal contents have equal ETags. */
public final class FakeBucket {
  private final TreeMap<String, byte[]> objects = new TreeMap<>();
  public final List<ObjectRequest> executed = new ArrayList<>();

  /** Whether listings are in key order, as on Amazon S3, instead of in reverse key order. */
  public boolean listsInKeyOrder;

  /** Whether listings start with an empty page. S3 may return fewer keys than fit on a page. */
  public boolean firstPageIsEmpty;

  /** Executes a request immediately. */
  public ObjectResult execute(ObjectRequest request) {
    executed.add(request);
    byte[] present = objects.get(request.key());
    return switch (request) {
      case ObjectRequest.Get get -> {
        if (present == null) {
          yield new ObjectResult.Absent();
        }
        yield etag(present).equals(get.unlessEtag())
            ? new ObjectResult.Unchanged()
            : new ObjectResult.Found(present, etag(present));
      }
      case ObjectRequest.Create create ->
          present == null
              ? store(create.key(), create.bytes())
              : new ObjectResult.PreconditionFailed();
      case ObjectRequest.Replace replace -> {
        if (present == null) {
          yield new ObjectResult.Absent();
        }
        yield etag(present).equals(replace.etag())
            ? store(replace.key(), replace.bytes())
            : new ObjectResult.PreconditionFailed();
      }
      case ObjectRequest.Put put -> store(put.key(), put.bytes());
      case ObjectRequest.Delete delete -> {
        objects.remove(delete.key());
        yield new ObjectResult.Deleted();
      }
      case ObjectRequest.List list -> {
        if (!list.listsDirectory()) {
          throw new AssertionError("S3 Express refuses the prefix " + list.key());
        }
        List<ObjectResult.Item> items = new ArrayList<>();
        objects.forEach((key, bytes) -> {
          if (key.startsWith(list.key())) {
            items.add(listsInKeyOrder ? items.size() : 0, new ObjectResult.Item(key, bytes.length));
          }
        });
        yield firstPageIsEmpty && list.continuation() == null
            ? new ObjectResult.Listed(List.of(), "rest")
            : new ObjectResult.Listed(items, null);
      }
    };
  }

  /** Returns a store that executes requests on the calling thread. */
  public StubObjectStore open() {
    return (request, timeoutNanos, listener) -> listener.onDone(execute(request));
  }

  private ObjectResult store(String key, byte[] bytes) {
    objects.put(key, bytes);
    return new ObjectResult.Stored(etag(bytes));
  }

  static String etag(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return "\"" + Long.toHexString(crc.getValue()) + "-" + bytes.length + "\"";
  }

  public byte[] get(String key) {
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      throw new AssertionError("no object " + key + "; existing keys: " + objects.keySet());
    }
    return bytes;
  }

  public boolean has(String key) {
    return objects.containsKey(key);
  }

  public void put(String key, byte[] bytes) {
    objects.put(key, bytes);
  }

  /** Flips a bit of an object, so that a second call restores it. */
  public void flipBit(String key, int offset) {
    byte[] bytes = get(key).clone();
    bytes[offset] ^= 1;
    put(key, bytes);
  }

  public void remove(String key) {
    objects.remove(key);
  }

  public List<String> keys() {
    return List.copyOf(objects.keySet());
  }
}
