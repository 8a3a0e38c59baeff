// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.LogObject;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The keys and sizes of all objects under some prefixes. A listing is not atomic. */
public final class BucketListing {
  private final StoreRequestTracker requests;
  private final BooleanSupplier stillNeeded;
  private final Handler onComplete;
  private final TreeMap<String, ObjectResult.Item> items = new TreeMap<>();
  private int pendingPages;

  /** Creates an empty listing, which calls {@code onComplete} when all prefixes are listed. */
  public BucketListing(
      StoreRequestTracker requests, BooleanSupplier stillNeeded, Handler onComplete) {
    this.requests = requests;
    this.stillNeeded = stillNeeded;
    this.onComplete = onComplete;
  }

  /** Receives a complete listing. */
  public interface Handler {
    void accept(BucketListing listing, Now now, Effects out);
  }

  /** Discards the previous result, which must be complete, and lists the prefixes in parallel. */
  public void load(List<String> prefixes, Now now, Effects out) {
    items.clear();
    prefixes.forEach(prefix -> loadPage(prefix, null, now, out));
  }

  private void loadPage(String prefix, @Nullable String continuation, Now now, Effects out) {
    pendingPages++;
    requests.sendWithRetries(
        new ObjectRequest.List(prefix, continuation),
        stillNeeded,
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Listed listed)) {
            throw new IllegalStateException("unexpected response to a LIST request: " + result);
          }
          listed.items().forEach(item -> items.put(item.key(), item));
          pendingPages--;
          if (listed.continuation() != null) {
            loadPage(prefix, listed.continuation(), then, effects);
          } else if (pendingPages == 0) {
            onComplete.accept(this, then, effects);
          }
        },
        now,
        out);
  }

  /** Returns the objects with a prefix, in key order. */
  public List<ObjectResult.Item> under(String prefix) {
    return items.values().stream().filter(item -> item.key().startsWith(prefix)).toList();
  }

  /** Returns true if the key was listed. */
  public boolean contains(String key) {
    return items.containsKey(key);
  }

  /**
   * Returns true if a slot's key was listed with the size of an entry, as opposed to a fence
   * marker.
   */
  public boolean hasEntry(String key) {
    ObjectResult.Item item = items.get(key);
    return item != null && item.sizeBytes() > LogObject.FenceMarker.BYTES;
  }
}
