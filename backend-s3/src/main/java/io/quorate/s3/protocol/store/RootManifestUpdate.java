// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.HardState;

/**
 * A compare-and-set of the root manifest, including its retries. Every retry writes the same bytes.
 * After an error, the outcome is determined by reading the root, never from the error itself.
 *
 * <p>Rule: Give each root a new nonce. Rule: Read back a write with an unknown outcome.
 */
public final class RootManifestUpdate {

  /** Receives the outcome of the update. */
  public interface Listener {
    /** Called when the update has succeeded and no newer root manifest is known. */
    void onReplaced(Now now, Effects out);

    /**
     * Called when the update can no longer succeed, or a later update has already overwritten it.
     */
    void onSuperseded(Now now, Effects out);
  }

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final RootManifest baseRoot;

  private final RootManifest next;
  private final byte[] bytes;
  private final Listener listener;
  private String etag;
  private int attempts;
  private boolean ended;

  /**
   * Prepares a compare-and-set that replaces the root manifest {@code baseRoot} with {@code next}.
   *
   * @param etag the ETag of {@code baseRoot}
   * @param next the new root, which must have a fresh nonce
   */
  public RootManifestUpdate(
      StoreContext store,
      RootManifest baseRoot,
      String etag,
      RootManifest next,
      Listener listener) {
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.baseRoot = baseRoot;
    this.etag = etag;
    this.next = next;
    this.bytes = next.encode();
    this.listener = listener;
  }

  /** Returns true if {@code root} is the root manifest that this update writes. */
  public boolean writes(RootManifest root) {
    return root.sameAs(next);
  }

  /** Stops retrying and ignores any outstanding response. */
  public void abandon() {
    ended = true;
  }

  /** Sends the conditional write that replaces the root manifest. */
  public void send(Now now, Effects out) {
    if (ended) {
      return;
    }
    attempts++;
    HardState seenAtSend = rootCache.latestSeen();
    requests.sendOnce(
        new ObjectRequest.Replace(context.keys().root(), bytes, etag),
        attempts,
        (result, sentNanos, then, effects) -> {
          if (ended) {
            return;
          }
          if (result instanceof ObjectResult.Stored stored) {
            rootCache.accept(next, stored.etag(), seenAtSend);
            resolve(then, effects);
          } else {
            // Read the root manifest to determine the outcome. HTTP 412 may mean that an earlier
            // attempt of this update succeeded, and after any other error the write may still be
            // executed.
            reader.read((sent, later, more) -> resolve(later, more), then, effects);
          }
        },
        now,
        out);
  }

  private void resolve(Now now, Effects out) {
    if (ended) {
      return;
    }
    if (rootCache.isCurrent(baseRoot)) {
      // Copying or encrypting an object can change its ETag. The nonce proves that it is the same
      // root.
      etag = String.valueOf(rootCache.etag());
      timers.scheduleAt(now.monotonicNanos() + requests.backoffNanos(attempts), this::send);
      return;
    }
    ended = true;
    if (rootCache.isCurrent(next)) {
      listener.onReplaced(now, out);
    } else {
      listener.onSuperseded(now, out);
    }
  }
}
