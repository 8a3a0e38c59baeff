// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SealedEpoch;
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
final class ReplicaObservations {
  private static final ObjectKeys KEYS = new ObjectKeys("", GroupId.of("sim"));

  private record PendingRequest(ObjectRequest request, long sentAt) {}

  /** The send and response times of the request that found a seal. */
  private record ObservedSeal(long sentAt, long heardAt) {}

  private final NodeId node;
  private final Map<Long, PendingRequest> open = new HashMap<>();
  private final Set<Long> entries = new HashSet<>();
  private final Map<ParsedKey.SlotKey, ObservedSeal> seals = new HashMap<>();
  private final Map<String, Long> rootsHeardAt = new HashMap<>();
  private @Nullable RootManifest root;
  private long rootAskedAt;
  private long clock;
  private long committed;

  ReplicaObservations(NodeId node, long committed) {
    this.node = node;
    this.committed = committed;
  }

  private void allow(boolean guard, String action, Object about) {
    if (!guard) {
      throw new InvariantViolation(
          "S3.tla does not allow " + node + " to " + action + ": " + about);
    }
  }

  // Protocol inputs.

  void onInput(Event event) {
    clock++;
    if (event instanceof Event.Received received
        && received.message() instanceof S3Message.Push push) {
      entries.add(push.entry().slot());
    } else if (event instanceof Event.ObjectDone done) {
      PendingRequest asked = open.remove(done.requestId());
      if (asked != null) {
        answered(asked, done.result());
      }
    }
  }

  private void answered(PendingRequest asked, ObjectResult result) {
    ParsedKey named = KEYS.parse(asked.request.key());
    byte[] existing =
        switch (asked.request) {
          case ObjectRequest.Create create when result instanceof ObjectResult.Stored ->
              create.bytes();
          case ObjectRequest.Replace replace when result instanceof ObjectResult.Stored ->
              replace.bytes();
          default -> result instanceof ObjectResult.Found found ? found.bytes() : null;
        };
    if (named instanceof ParsedKey.RootKey && result instanceof ObjectResult.Unchanged) {
      rootAskedAt = Math.max(rootAskedAt, asked.sentAt);
    } else if (named instanceof ParsedKey.RootKey && existing != null) {
      heardRoot(asked, existing, result);
    } else if (named instanceof ParsedKey.SlotKey slot && existing != null) {
      heardSlot(asked, slot, existing);
    }
  }

  private void heardRoot(PendingRequest asked, byte[] existing, ObjectResult result) {
    RootManifest heard = decode(asked.request.key(), existing);
    RootManifest before = root;
    if (before == null || heard.version() >= before.version()) {
      root = heard;
      rootAskedAt = Math.max(rootAskedAt, asked.sentAt);
    }
    String etag =
        result instanceof ObjectResult.Found found
            ? found.etag()
            : ((ObjectResult.Stored) result).etag();
    rootsHeardAt.putIfAbsent(etag, clock);
  }

  private void heardSlot(PendingRequest asked, ParsedKey.SlotKey slot, byte[] existing) {
    RootManifest known = root;
    try {
      if (known != null
          && LogObject.decode(
                  asked.request.key(), known.group(), slot.epoch(), slot.slot(), existing)
              instanceof LogObject.Seal) {
        seals.put(slot, new ObservedSeal(asked.sentAt, clock));
      } else {
        entries.add(slot.slot());
      }
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  private static RootManifest decode(String key, byte[] bytes) {
    try {
      return RootManifest.decode(key, GroupId.of("sim"), bytes);
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  // Protocol outputs.

  void install(long slot) {
    committed = Math.max(committed, slot);
  }

  /** Checks a commit against the TLA+ actions OnStored, TakeEntry and Resolve. */
  void commit(long slot, long epoch) {
    for (long each = committed + 1; each <= slot; each++) {
      allow(entries.contains(each) || isBelowEnd(each, epoch), "commit slot " + each, root);
    }
    committed = Math.max(committed, slot);
  }

  private boolean isBelowEnd(long slot, long epoch) {
    RootManifest known = root;
    SealedEpoch ended = known == null ? null : known.endOf(epoch);
    return ended != null && slot < ended.end();
  }

  /**
   * Checks the TLA+ action Resolve. The replica must have learned where its epoch ended, either
   * from the root manifest's history or by finding a seal and then rereading the manifest.
   */
  void deny(long fromSlot, long epoch) {
    RootManifest known = root;
    SealedEpoch ended = known == null ? null : known.endOf(epoch);
    ObservedSeal seal = seals.get(new ParsedKey.SlotKey(epoch, fromSlot));
    boolean sealed =
        seal != null && known != null && known.epoch() == epoch && rootAskedAt >= seal.heardAt;
    allow(
        sealed || (ended != null && ended.end() <= fromSlot),
        "Resolve",
        "slot " + fromSlot + " of epoch " + epoch + ", latest known root " + known);
  }

  void onRequest(RecordedStoreRequest asked) {
    clock++;
    open.put(asked.requestId(), new PendingRequest(asked.request(), clock));
    ParsedKey named = KEYS.parse(asked.request().key());
    RootManifest known = root;
    if (asked.request() instanceof ObjectRequest.Replace replace
        && named instanceof ParsedKey.RootKey) {
      RootManifest next = decode(replace.key(), replace.bytes());
      SealedEpoch ended = next.endOf(next.epoch() - 1);
      if (ended != null && next.open().start() == ended.end() && known != null) {
        takeOver(replace, next, ended);
      }
    } else if (asked.request() instanceof ObjectRequest.Delete
        && named instanceof ParsedKey.SlotKey slot) {
      SealedEpoch ended = known == null ? null : known.endOf(slot.epoch());
      boolean beyond = ended != null && slot.slot() > ended.end();
      boolean below = known != null && slot.slot() < known.truncateSlot();
      allow(beyond || below, "delete " + slot, known);
    }
  }

  /**
   * Checks the TLA+ action OnSealedEnd. The replica must have read the root manifest that it
   * replaces before it sent the request for the seal.
   */
  private void takeOver(ObjectRequest.Replace replace, RootManifest next, SealedEpoch ended) {
    RootManifest known = root;
    if (known != null && known.epoch() == next.epoch()) {
      return; // This update publishes a snapshot and is not a takeover.
    }
    Long baseRoot = rootsHeardAt.get(replace.etag());
    ObservedSeal seal = seals.get(new ParsedKey.SlotKey(ended.epoch(), ended.end()));
    allow(
        baseRoot != null && seal != null && seal.sentAt >= baseRoot,
        "OnSealedEnd",
        "epoch "
            + ended.epoch()
            + " ends at slot "
            + ended.end()
            + ", root read at "
            + baseRoot
            + ", "
            + seal);
  }
}
