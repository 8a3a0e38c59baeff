// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.Named;
import io.quorate.s3.layout.Root;
import io.quorate.s3.layout.Sealed;
import io.quorate.s3.layout.StoredObject;
import io.quorate.s3.message.S3Message;
import io.quorate.sim.refinement.StepEffects.Asked;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the responses that one replica process has received, and checks that they justify its
 * actions.
 */
final class Knowledge {
  private static final ObjectKeys KEYS = new ObjectKeys("", GroupId.of("sim"));

  private record Open(ObjectRequest request, long sentAt) {}

  /** The send and response times of the request that found a seal. */
  private record SealHeard(long sentAt, long heardAt) {}

  private final NodeId node;
  private final Map<Long, Open> open = new HashMap<>();
  private final Set<Long> entries = new HashSet<>();
  private final Map<Named.SlotKey, SealHeard> seals = new HashMap<>();
  private final Map<String, Long> rootsHeardAt = new HashMap<>();
  private @Nullable Root root;
  private long rootAskedAt;
  private long clock;
  private long committed;

  Knowledge(NodeId node, long committed) {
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

  void hear(Event event) {
    clock++;
    if (event instanceof Event.Received received
        && received.message() instanceof S3Message.Push push) {
      entries.add(push.entry().slot());
    } else if (event instanceof Event.ObjectDone done) {
      Open asked = open.remove(done.requestId());
      if (asked != null) {
        answered(asked, done.result());
      }
    }
  }

  private void answered(Open asked, ObjectResult result) {
    Named named = KEYS.parse(asked.request.key());
    byte[] there =
        switch (asked.request) {
          case ObjectRequest.Create create when result instanceof ObjectResult.Stored ->
              create.bytes();
          case ObjectRequest.Replace replace when result instanceof ObjectResult.Stored ->
              replace.bytes();
          default -> result instanceof ObjectResult.Found found ? found.bytes() : null;
        };
    if (named instanceof Named.RootKey && result instanceof ObjectResult.Unchanged) {
      rootAskedAt = Math.max(rootAskedAt, asked.sentAt);
    } else if (named instanceof Named.RootKey && there != null) {
      heardRoot(asked, there, result);
    } else if (named instanceof Named.SlotKey slot && there != null) {
      heardSlot(asked, slot, there);
    }
  }

  private void heardRoot(Open asked, byte[] there, ObjectResult result) {
    Root heard = decode(asked.request.key(), there);
    Root before = root;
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

  private void heardSlot(Open asked, Named.SlotKey slot, byte[] there) {
    Root known = root;
    try {
      if (known != null
          && StoredObject.decode(
                  asked.request.key(), known.group(), slot.epoch(), slot.slot(), there)
              instanceof StoredObject.Seal) {
        seals.put(slot, new SealHeard(asked.sentAt, clock));
      } else {
        entries.add(slot.slot());
      }
    } catch (CorruptObject e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  private static Root decode(String key, byte[] bytes) {
    try {
      return Root.decode(key, GroupId.of("sim"), bytes);
    } catch (CorruptObject e) {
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
    Root known = root;
    Sealed ended = known == null ? null : known.endOf(epoch);
    return ended != null && slot < ended.end();
  }

  /**
   * Checks the TLA+ action Resolve. The epoch's end must come from the root's history, or from a
   * seal confirmed by a later root read.
   */
  void deny(long fromSlot, long epoch) {
    Root known = root;
    Sealed ended = known == null ? null : known.endOf(epoch);
    SealHeard seal = seals.get(new Named.SlotKey(epoch, fromSlot));
    boolean sealed =
        seal != null && known != null && known.epoch() == epoch && rootAskedAt >= seal.heardAt;
    allow(
        sealed || (ended != null && ended.end() <= fromSlot),
        "Resolve",
        "slot " + fromSlot + " of epoch " + epoch + ", latest known root " + known);
  }

  void ask(Asked asked) {
    clock++;
    open.put(asked.requestId(), new Open(asked.request(), clock));
    Named named = KEYS.parse(asked.request().key());
    Root known = root;
    if (asked.request() instanceof ObjectRequest.Replace replace
        && named instanceof Named.RootKey) {
      Root next = decode(replace.key(), replace.bytes());
      Sealed ended = next.endOf(next.epoch() - 1);
      if (ended != null && next.open().start() == ended.end() && known != null) {
        takeOver(replace, next, ended);
      }
    } else if (asked.request() instanceof ObjectRequest.Delete
        && named instanceof Named.SlotKey slot) {
      Sealed ended = known == null ? null : known.endOf(slot.epoch());
      boolean beyond = ended != null && slot.slot() > ended.end();
      boolean below = known != null && slot.slot() < known.truncateSlot();
      allow(beyond || below, "delete " + slot, known);
    }
  }

  /**
   * Checks the TLA+ action OnSealedEnd. The root being replaced must have been read before the seal
   * was requested.
   */
  private void takeOver(ObjectRequest.Replace replace, Root next, Sealed ended) {
    Root known = root;
    if (known != null && known.epoch() == next.epoch()) {
      return; // a snapshot publication, not a takeover
    }
    Long basis = rootsHeardAt.get(replace.etag());
    SealHeard seal = seals.get(new Named.SlotKey(ended.epoch(), ended.end()));
    allow(
        basis != null && seal != null && seal.sentAt >= basis,
        "OnSealedEnd",
        "epoch "
            + ended.epoch()
            + " ends at slot "
            + ended.end()
            + ", root read at "
            + basis
            + ", "
            + seal);
  }
}
