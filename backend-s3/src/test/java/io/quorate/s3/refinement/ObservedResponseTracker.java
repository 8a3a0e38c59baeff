// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import static io.quorate.s3.layout.TestObjects.intact;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.message.S3Message;
import io.quorate.sim.refinement.StepOutputRecorder.RecordedStoreRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the responses that one replica process has received, and checks that they justify its
 * actions.
 */
final class ObservedResponseTracker {
  private static final ObjectKeys KEYS = new ObjectKeys("", GroupId.of("sim"));

  private record PendingRequest(ObjectRequest request, long sentAt) {}

  /** The send and response times of the request that found a fence marker. */
  private record ObservedFenceMarker(long sentAt, long receivedAt) {}

  private final NodeId node;
  private final Map<Long, PendingRequest> open = new HashMap<>();
  private final Set<Long> entries = new HashSet<>();
  private final Map<ParsedKey.SlotKey, ObservedFenceMarker> markers = new HashMap<>();
  private final Map<String, Long> rootsReceivedAt = new HashMap<>();
  private @Nullable RootManifest root;
  private long rootRequestedAt;
  private long clock;
  private long committed;

  ObservedResponseTracker(NodeId node, long committed) {
    this.node = node;
    this.committed = committed;
  }

  private void requireEnabled(boolean guard, String action, Object details) {
    if (!guard) {
      throw new InvariantViolation(
          "S3.tla does not allow " + node + " to " + action + ": " + details);
    }
  }

  // Protocol inputs.

  void onInput(Event event) {
    clock++;
    if (event instanceof Event.Received received
        && received.message() instanceof S3Message.Push push) {
      entries.add(push.entry().slot());
    } else if (event instanceof Event.ObjectDone done) {
      PendingRequest pending = open.remove(done.requestId());
      if (pending != null) {
        onResponse(pending, done.result());
      }
    }
  }

  private void onResponse(PendingRequest pending, ObjectResult result) {
    ParsedKey parsedKey = KEYS.parse(pending.request.key());
    byte[] existing =
        switch (pending.request) {
          case ObjectRequest.Create create when result instanceof ObjectResult.Stored ->
              create.bytes();
          case ObjectRequest.Replace replace when result instanceof ObjectResult.Stored ->
              replace.bytes();
          default -> result instanceof ObjectResult.Found found ? found.bytes() : null;
        };
    if (parsedKey instanceof ParsedKey.RootKey && result instanceof ObjectResult.Unchanged) {
      rootRequestedAt = Math.max(rootRequestedAt, pending.sentAt);
    } else if (parsedKey instanceof ParsedKey.RootKey && existing != null) {
      onRootObserved(pending, existing, result);
    } else if (parsedKey instanceof ParsedKey.SlotKey slot && existing != null) {
      onSlotObserved(pending, slot, existing);
    }
  }

  private void onRootObserved(PendingRequest pending, byte[] existing, ObjectResult result) {
    RootManifest heard = decode(pending.request.key(), existing);
    RootManifest before = root;
    if (before == null || heard.version() >= before.version()) {
      root = heard;
      rootRequestedAt = Math.max(rootRequestedAt, pending.sentAt);
    }
    String etag =
        result instanceof ObjectResult.Found found
            ? found.etag()
            : ((ObjectResult.Stored) result).etag();
    rootsReceivedAt.putIfAbsent(etag, clock);
  }

  private void onSlotObserved(PendingRequest pending, ParsedKey.SlotKey slot, byte[] existing) {
    RootManifest known = root;
    try {
      if (known != null
          && LogObject.decode(
                  pending.request.key(), known.group(), slot.epoch(), slot.slot(), existing)
              instanceof LogObject.FenceMarker) {
        markers.put(slot, new ObservedFenceMarker(pending.sentAt, clock));
      } else {
        entries.add(slot.slot());
      }
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  private static RootManifest decode(String key, byte[] bytes) {
    return intact(() -> RootManifest.decode(key, GroupId.of("sim"), bytes));
  }

  // Protocol outputs.

  void install(long slot) {
    committed = Math.max(committed, slot);
  }

  /** Checks a commit against the TLA+ actions OnStored, TakeEntry and Resolve. */
  void commit(long slot, long epoch) {
    for (long each = committed + 1; each <= slot; each++) {
      requireEnabled(
          entries.contains(each) || isBelowEnd(each, epoch), "commit slot " + each, root);
    }
    committed = Math.max(committed, slot);
  }

  private boolean isBelowEnd(long slot, long epoch) {
    RootManifest known = root;
    FencedEpoch ended = known == null ? null : known.endOf(epoch);
    return ended != null && slot < ended.end();
  }

  /**
   * Checks the TLA+ action Resolve. The replica must have learned where its epoch ended, either
   * from the root manifest's history or by finding a fence marker and then rereading the manifest.
   */
  void checkNotCommitted(long fromSlot, long epoch) {
    RootManifest known = root;
    FencedEpoch ended = known == null ? null : known.endOf(epoch);
    ObservedFenceMarker marker = markers.get(new ParsedKey.SlotKey(epoch, fromSlot));
    boolean fenced =
        marker != null
            && known != null
            && known.epoch() == epoch
            && rootRequestedAt >= marker.receivedAt;
    requireEnabled(
        fenced || (ended != null && ended.end() <= fromSlot),
        "Resolve",
        "slot " + fromSlot + " of epoch " + epoch + ", latest known root " + known);
  }

  void onRequest(RecordedStoreRequest pending) {
    clock++;
    open.put(pending.requestId(), new PendingRequest(pending.request(), clock));
    ParsedKey parsedKey = KEYS.parse(pending.request().key());
    RootManifest known = root;
    if (pending.request() instanceof ObjectRequest.Replace replace
        && parsedKey instanceof ParsedKey.RootKey) {
      RootManifest next = decode(replace.key(), replace.bytes());
      FencedEpoch ended = next.endOf(next.epoch() - 1);
      if (ended != null && next.openSegment().start() == ended.end() && known != null) {
        checkTakeover(replace, next, ended);
      }
    } else if (pending.request() instanceof ObjectRequest.Delete
        && parsedKey instanceof ParsedKey.SlotKey slot) {
      FencedEpoch ended = known == null ? null : known.endOf(slot.epoch());
      boolean beyond = ended != null && slot.slot() > ended.end();
      boolean below = known != null && slot.slot() < known.truncateSlot();
      requireEnabled(beyond || below, "delete " + slot, known);
    }
  }

  /**
   * Checks the TLA+ action OnFencedEnd. The replica must have read the root manifest that it
   * replaces before it sent the request for the fence marker.
   */
  private void checkTakeover(ObjectRequest.Replace replace, RootManifest next, FencedEpoch ended) {
    RootManifest known = root;
    if (known != null && known.epoch() == next.epoch()) {
      return; // This update publishes a snapshot and is not a takeover.
    }
    Long baseRoot = rootsReceivedAt.get(replace.etag());
    ObservedFenceMarker marker = markers.get(new ParsedKey.SlotKey(ended.epoch(), ended.end()));
    requireEnabled(
        baseRoot != null && marker != null && marker.sentAt >= baseRoot,
        "OnFencedEnd",
        "epoch "
            + ended.epoch()
            + " ends at slot "
            + ended.end()
            + ", root read at "
            + baseRoot
            + ", "
            + marker);
  }
}
