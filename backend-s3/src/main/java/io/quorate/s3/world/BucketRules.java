// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.Envelope;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.Named;
import io.quorate.s3.layout.Root;
import io.quorate.s3.layout.Sealed;
import io.quorate.s3.layout.Segment;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPlace;
import io.quorate.s3.layout.StoredObject;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.Execution;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks, at every request and commit, the rules of {@code docs/protocol/s3.md} that are observable
 * in the bucket. It derives the reference log from the definition of commit alone: the consecutive
 * slots that hold entries in the root's segments.
 */
public final class BucketRules implements BucketInvariant {
  private final GroupId name = GroupId.of("sim");
  private final ObjectKeys keys;
  private final Map<String, byte[]> frozen = new HashMap<>();
  private final Map<Long, UUID> owners = new HashMap<>();
  private final Map<Long, Long> notBefore = new HashMap<>();
  private final Map<Long, Long> ends = new HashMap<>();
  private final Set<String> contents = new HashSet<>();
  private final Set<UUID> registrations = new HashSet<>();
  private final List<ChainHash> log = new ArrayList<>();
  private final Set<ChainHash> denied = new HashSet<>();
  private @Nullable World world;
  private @Nullable SimBucket bucket;
  private @Nullable Root root;

  /** Creates a checker for a group with the given key prefix. */
  public BucketRules(String prefix) {
    keys = new ObjectKeys(prefix, name);
  }

  @Override
  public void attach(World ofRun, SimBucket ofGroup) {
    world = ofRun;
    bucket = ofGroup;
  }

  /** Returns the current root, or null if the group has not been created. */
  public @Nullable Root root() {
    return root;
  }

  /** Returns the last slot of the reference log. */
  public long lastSlot() {
    return log.size();
  }

  /** Returns the group's keys. */
  public ObjectKeys keys() {
    return keys;
  }

  private World world() {
    return Objects.requireNonNull(world);
  }

  private void hit(String what) {
    world().coverage().hit("s3." + what);
  }

  private static void require(boolean holds, String rule, Object... about) {
    if (!holds) {
      StringBuilder text = new StringBuilder(rule);
      for (Object each : about) {
        text.append(' ').append(each);
      }
      throw new InvariantViolation(text.toString());
    }
  }

  // Requests sent by replicas.

  @Override
  public void onSent(SimRequest sent) {
    Named named = keys.parse(sent.key());
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        if (named instanceof Named.SlotKey slot
            && object(sent.key(), slot, create.bytes()) instanceof StoredObject.Data data) {
          sendsData(sent, data, create.bytes());
        }
      }
      case ObjectRequest.Delete delete -> deletes(sent, named);
      case ObjectRequest.Put put ->
          require(
              !(named instanceof Named.SlotKey) && !(named instanceof Named.RootKey),
              "rule: Send the same bytes again; unconditional write:",
              sent);
      case ObjectRequest.Replace replace ->
          require(
              !(named instanceof Named.SlotKey),
              "rule: Send the same bytes again; a slot was overwritten:",
              sent);
      case ObjectRequest.Get get -> {}
      case ObjectRequest.List list -> {}
    }
  }

  private void sendsData(SimRequest sent, StoredObject.Data data, byte[] bytes) {
    byte[] first = frozen.putIfAbsent(sent.key(), bytes.clone());
    if (first != null) {
      hit("data resent");
      require(
          Arrays.equals(first, bytes),
          "rule: Send the same bytes again; a retry has different content:",
          sent);
    }
    UUID owner = owners.get(data.epoch());
    require(
        data.writer().equals(owner),
        "rule: Take a new epoch at each start; epoch "
            + data.epoch()
            + " belongs to "
            + owner
            + ", not to the sender:",
        sent,
        "by",
        sent.node());
    Long earliest = notBefore.get(data.epoch());
    require(
        earliest == null || world().now() >= earliest,
        "rule: Wait out the old lease; the new leader wrote before the lease expired:",
        sent);
  }

  private void deletes(SimRequest sent, @Nullable Named named) {
    Root now = root;
    if (named == null || now == null) {
      return; // such as probe keys and registrations
    }
    switch (named) {
      case Named.RootKey rootKey -> require(false, "the root was deleted by", sent.node());
      case Named.SlotKey slot -> {
        Long end = ends.get(slot.epoch());
        require(
            end == null || slot.slot() != end,
            "rule: Keep the seal that ends an epoch; deleted:",
            sent);
        boolean orphan = end != null && slot.slot() > end;
        require(
            orphan || slot.slot() < now.truncateSlot(),
            "rule: Raise the watermark before deleting; the watermark is "
                + now.truncateSlot()
                + ":",
            sent);
        hit(orphan ? "orphan deleted" : "slot deleted");
      }
      case Named.SnapshotKey snapshot ->
          require(
              !isReferenced(now, snapshot),
              "a snapshot that the root references was deleted:",
              sent);
    }
  }

  private static boolean isReferenced(Root root, Named.SnapshotKey key) {
    for (SnapshotPlace place : Arrays.asList(root.snapshot(), root.previousSnapshot())) {
      if (place != null
          && place.slot() == key.slot()
          && place.epoch() == key.epoch()
          && place.nonce() == key.nonce()) {
        return true;
      }
    }
    return false;
  }

  // Requests executed by the bucket.

  @Override
  public void onExecuted(Execution done) {
    SimRequest sent = done.request();
    Named named = keys.parse(sent.key());
    switch (named) {
      case Named.RootKey rootKey -> onRoot(done);
      case Named.SlotKey slot -> onSlot(done, slot);
      case Named.SnapshotKey snapshot -> {
        byte[] before = done.before();
        byte[] after = done.after();
        require(
            before == null || after == null || Arrays.equals(before, after),
            "a snapshot key was reused with different content:",
            sent);
      }
      case null -> onRegistration(done);
    }
  }

  /** Records coverage of re-registration. Any change to a well-formed registration is allowed. */
  private void onRegistration(Execution done) {
    byte[] after = done.after();
    if (keys.registered(done.request().key()) != null && done.changed() && after != null) {
      try {
        if (!registrations.add(Envelope.of(done.request().key(), after).writer())) {
          hit("registered again");
        }
      } catch (CorruptObject e) {
        throw new InvariantViolation("a registration is damaged: " + e.getMessage());
      }
    }
  }

  private void onRoot(Execution done) {
    byte[] after = done.after();
    if (!done.changed()) {
      if (done.result() instanceof ObjectResult.PreconditionFailed
          && done.request().request() instanceof ObjectRequest.Replace) {
        hit("root replacement lost");
      }
      return;
    }
    require(after != null, "the root was deleted");
    Root before = root;
    Root now = decodeRoot(Objects.requireNonNull(after));
    require(
        contents.add(SimBucket.etag(after)),
        "rule: Give each root a new nonce; two roots have the same content:",
        now);
    if (done.request().answered()) {
      hit("root replaced after its sender gave up");
    }
    if (before == null) {
      require(
          now.version() == 1 && now.epoch() == 1,
          "the first root must have version 1 and epoch 1:",
          now);
    } else {
      follows(before, now);
    }
    SnapshotPlace place = now.snapshot();
    if (place != null && (before == null || !place.equals(before.snapshot()))) {
      checkSnapshot(now, place);
    }
    owners.putIfAbsent(now.epoch(), now.leader().incarnation());
    require(
        owners.get(now.epoch()).equals(now.leader().incarnation()),
        "rule: Take a new epoch at each start; two incarnations lead epoch",
        now.epoch());
    root = now;
    grow();
  }

  private void follows(Root before, Root now) {
    SnapshotPlace old = before.snapshot();
    SnapshotPlace place = now.snapshot();
    boolean snapshotKept = old == null || (place != null && place.slot() >= old.slot());
    require(
        now.group().equals(before.group())
            && now.version() == before.version() + 1
            && now.epoch() >= before.epoch()
            && now.epoch() <= before.epoch() + 1
            && snapshotKept
            && now.truncateSlot() >= before.truncateSlot(),
        "invalid root transition from",
        before,
        "to",
        now);
    for (Sealed sealed : now.history()) {
      Long end = ends.get(sealed.epoch());
      require(
          end == null ? sealed.epoch() == before.epoch() : end == sealed.end(),
          "the recorded end of an epoch changed from " + end + " to",
          sealed);
    }
    if (now.epoch() > before.epoch()) {
      takenOver(before, now);
    } else {
      require(
          now.open().equals(before.open()),
          "the open segment changed within an epoch:",
          now.open());
    }
  }

  private void takenOver(Root before, Root now) {
    Sealed ended = now.endOf(before.epoch());
    require(ended != null, "the root records no end for epoch", before.epoch());
    long end = Objects.requireNonNull(ended).end();
    ends.put(before.epoch(), end);
    require(
        end == log.size() + 1L && now.open().start() == end,
        "epoch " + now.epoch() + " begins at " + now.open().start() + ", but the log ends at",
        log.size());
    require(
        ended.hash().equals(lastHash()) && now.open().parent().equals(lastHash()),
        "the new epoch does not continue the log at slot",
        end - 1);
    String key = keys.slot(before.epoch(), end);
    byte[] there = bucket().get(key);
    Named.SlotKey slot = new Named.SlotKey(before.epoch(), end);
    require( // if the rule is disabled, let the run continue to show the consequences
        Rule.SEAL.isOff()
            || (there != null && object(key, slot, there) instanceof StoredObject.Seal),
        "rule: Seal before taking over; no seal at the recorded end",
        key);
    notBefore.put(now.epoch(), world().now() + before.leaseMillis() * 1_000_000);
    hit("take-over");
    countVolley(before.epoch(), end);
  }

  private void countVolley(long epoch, long end) {
    boolean data = false;
    boolean seals = false;
    for (long slot = end + 1; slot <= end + 16; slot++) {
      byte[] there = bucket().get(keys.slot(epoch, slot));
      if (there != null) {
        Named.SlotKey named = new Named.SlotKey(epoch, slot);
        boolean isData = object(keys.slot(epoch, slot), named, there) instanceof StoredObject.Data;
        data |= isData;
        seals |= !isData;
      }
    }
    if (data) {
      hit("orphan above a seal");
    }
    if (data && seals) {
      hit("volley partly won");
    }
  }

  private void checkSnapshot(Root now, SnapshotPlace place) {
    require(
        place.slot() <= log.size() && log.get((int) place.slot() - 1).equals(place.hash()),
        "the root's snapshot does not match the log:",
        place);
    String key = keys.manifest(place);
    byte[] there = bucket().get(key);
    require(there != null, "the root's snapshot has no manifest:", key);
    try {
      SnapshotManifest manifest =
          SnapshotManifest.decode(key, now.group(), place, Objects.requireNonNull(there));
      for (int part = 0; part < manifest.parts(); part++) {
        require(
            bucket().get(keys.part(place, part)) != null,
            "the root's snapshot is missing part",
            part);
      }
    } catch (CorruptObject e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
    hit("snapshot published");
    if (now.truncateSlot() > 1) {
      hit("log truncated");
    }
  }

  private void onSlot(Execution done, Named.SlotKey slot) {
    SimRequest sent = done.request();
    byte[] before = done.before();
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        StoredObject wanted = object(sent.key(), slot, create.bytes());
        if (done.changed()) {
          created(sent, wanted, slot);
        } else if (before != null && done.result() instanceof ObjectResult.PreconditionFailed) {
          if (wanted instanceof StoredObject.Data) {
            meets(sent, object(sent.key(), slot, before), before);
          }
        }
      }
      case ObjectRequest.Delete delete -> {
        if (before != null && sent.answered()) {
          hit("late delete");
        }
      }
      case ObjectRequest.Get get -> {
        Root now = root;
        if (now != null && before != null && slot.slot() < now.truncateSlot()) {
          hit("junk slot read");
        }
      }
      case ObjectRequest.Put put -> {}
      case ObjectRequest.Replace replace -> {}
      case ObjectRequest.List list -> {}
    }
  }

  private void meets(SimRequest sent, StoredObject there, byte[] before) {
    boolean own = Arrays.equals(before, sent.bytes());
    require(
        own || there instanceof StoredObject.Seal,
        "rule: Send the same bytes again; the slot already holds different data:",
        sent,
        "by",
        there);
    hit(own ? "412 on own data" : "412 on a seal");
  }

  private void created(SimRequest sent, StoredObject wanted, Named.SlotKey slot) {
    Root now = Objects.requireNonNull(root, "a slot was written before the root was created");
    Long end = ends.get(slot.epoch());
    boolean below = slot.slot() < now.truncateSlot();
    if (wanted instanceof StoredObject.Seal) {
      hit(below ? "junk seal below the watermark" : "seal");
      return;
    }
    if (end != null) {
      require(
          slot.slot() != end,
          "rule: Keep the seal that ends an epoch; an entry replaced the seal:",
          sent);
      hit(slot.slot() > end ? "orphan after the take-over" : "late data below the end");
    }
    if (below) {
      hit("late data below the watermark");
    }
    if (slot.slot() <= log.size() && end != null && slot.slot() < end) {
      ChainHash hash = ((StoredObject.Data) wanted).entry().hash();
      require(
          hash.equals(log.get((int) slot.slot() - 1)),
          "rule: Send the same bytes again; the data differs from the log:",
          sent);
    }
    grow();
  }

  /** Extends the reference log with all entries that are now committed in the bucket. */
  private void grow() {
    Root now = root;
    while (now != null) {
      long next = log.size() + 1L;
      Segment segment = now.segmentOf(next);
      if (segment == null) {
        return;
      }
      String key = keys.slot(segment.epoch(), next);
      byte[] there = bucket().get(key);
      Named.SlotKey named = new Named.SlotKey(segment.epoch(), next);
      if (there == null || !(object(key, named, there) instanceof StoredObject.Data data)) {
        return;
      }
      require(
          data.entry().parentHash().equals(lastHash()), "the hash chain is broken at slot", next);
      require(
          !denied.contains(data.entry().hash()),
          "an entry was committed after it was reported as not committed:",
          data.entry());
      log.add(data.entry().hash());
    }
  }

  // Outcomes reported by replicas.

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    require(
        entry.slot() <= log.size(),
        node + " commits slot " + entry.slot() + ", but in the bucket the log ends at",
        log.size());
    require(
        log.get((int) entry.slot() - 1).equals(entry.hash()),
        node + " committed an entry that is not in the bucket:",
        entry);
  }

  @Override
  public void onDenied(NodeId node, Entry entry) {
    hit("outcome not committed");
    denied.add(entry.hash());
    boolean there =
        entry.slot() <= log.size() && log.get((int) entry.slot() - 1).equals(entry.hash());
    require(!there, node + " reported a committed entry as not committed:", entry);
  }

  private ChainHash lastHash() {
    return log.isEmpty() ? ChainHash.ROOT : log.getLast();
  }

  private SimBucket bucket() {
    return Objects.requireNonNull(bucket);
  }

  private Root decodeRoot(byte[] bytes) {
    try {
      return Root.decode(keys.root(), name, bytes);
    } catch (CorruptObject e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  private StoredObject object(String key, Named.SlotKey slot, byte[] bytes) {
    Root now = root;
    UUID group = now == null ? new UUID(0, 0) : now.group();
    try {
      return StoredObject.decode(key, group, slot.epoch(), slot.slot(), bytes);
    } catch (CorruptObject e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String describe(String key, byte[] bytes) {
    Named named = keys.parse(key);
    return switch (named) {
      case Named.RootKey rootKey -> describe(decodeRoot(bytes));
      case Named.SlotKey slot ->
          switch (object(key, slot, bytes)) {
            case StoredObject.Data data -> "data " + data.entry();
            case StoredObject.Seal seal -> "seal";
          };
      case Named.SnapshotKey snapshot -> bytes.length + " bytes of a snapshot";
      case null -> bytes.length + " bytes";
    };
  }

  private static String describe(Root root) {
    SnapshotPlace place = root.snapshot();
    return "root version "
        + root.version()
        + ", epoch "
        + root.epoch()
        + " of "
        + root.leader().node()
        + " from slot "
        + root.open().start()
        + (place == null ? "" : ", snapshot of slot " + place.slot())
        + (root.truncateSlot() == 1 ? "" : ", watermark " + root.truncateSlot());
  }
}
