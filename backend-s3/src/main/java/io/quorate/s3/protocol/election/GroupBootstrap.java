// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.election;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.store.BucketListing;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a group under an empty prefix, or in the place of a destroyed group. Every retry
 * writes an identical root manifest. The replica whose root is stored becomes the first leader.
 *
 * <p>Rule: Create a group only in an empty location.
 */
public final class GroupBootstrap {

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final TimerQueue.Action onCreated;
  private RootManifest root;
  private final BucketListing listing;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private int attempts;
  private boolean ended;

  /**
   * Prepares the initial root manifest of a new group. Nothing is written until {@code start} is
   * called.
   *
   * @param onCreated called once the cache holds a root manifest, created by this or another
   *     replica
   */
  public GroupBootstrap(StoreContext store, TimerQueue.Action onCreated, Now now) {
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.onCreated = onCreated;
    this.listing =
        new BucketListing(requests, () -> !ended, (listed, then, out) -> onListed(then, out));
    this.root = newRoot(1, now);
  }

  private RootManifest newRoot(long epoch, Now now) {
    return RootManifest.initial(
        context.group(),
        context.randomId(),
        context.randomId(),
        epoch,
        context.leaderId(),
        context.config().reads().lease().toMillis(),
        now.wallNanos());
  }

  /** Creates the group, unless it exists or has lost its root manifest. */
  public void start(Now now, Effects out) {
    attempts++;
    RootManifestCache.Vacancy vacancy = rootCache.vacancy();
    if (vacancy == null) {
      listing.load(List.of(context.keys().log(), context.keys().snapshots()), now, out);
      return;
    }
    // Higher epochs keep the keys apart from those that the destroyed group's leader may still
    // write.
    if (root.epoch() <= vacancy.lastEpoch()) {
      root = newRoot(vacancy.lastEpoch() + 1, now);
    }
    send(new ObjectRequest.Replace(context.keys().root(), root.encode(), vacancy.etag()), now, out);
  }

  private void onListed(Now now, Effects out) {
    String evidence = findEvidenceOfGroup();
    if (evidence == null) {
      errorVerifier.reset();
      send(new ObjectRequest.Create(context.keys().root(), root.encode()), now, out);
      return;
    }
    // Another replica may have created the group since the root was read.
    ObjectKeys keys = context.keys();
    reader.read(
        (sentNanos, then, effects) -> {
          if (rootCache.root() == null && errorVerifier.isConfirmed(keys.root(), sentNanos)) {
            effects.stop(
                StopReason.BUCKET_DAMAGED,
                keys.root()
                    + " is missing, but "
                    + evidence
                    + FatalErrorVerifier.RECOVERY_HINT
                    + ". "
                    + keys.reuseInstructions());
          } else {
            onRead(then, effects);
          }
        },
        now,
        out);
  }

  private @Nullable String findEvidenceOfGroup() {
    for (ObjectResult.Item item : listing.under("")) {
      if (context.keys().parse(item.key()) != null) {
        return item.key() + " exists";
      }
    }
    return rootCache.peerEpoch() > 0 ? "a peer has read it" : null;
  }

  private void send(ObjectRequest write, Now now, Effects out) {
    requests.sendOnce(
        write,
        attempts,
        (result, sentNanos, then, effects) -> onResponse(result, then, effects),
        now,
        out);
  }

  private void onResponse(ObjectResult result, Now now, Effects out) {
    if (ended) {
      return;
    }
    if (result instanceof ObjectResult.Stored stored) {
      rootCache.accept(root, stored.etag(), rootCache.latestSeen());
      complete(now, out);
      return;
    }
    reader.read((sentNanos, then, effects) -> onRead(then, effects), now, out);
  }

  private void onRead(Now now, Effects out) {
    if (ended) {
      return;
    }
    if (rootCache.root() != null) {
      complete(now, out);
    } else {
      timers.scheduleAt(now.monotonicNanos() + requests.backoffNanos(attempts), this::start);
    }
  }

  private void complete(Now now, Effects out) {
    ended = true;
    onCreated.run(now, out);
  }
}
