// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSegment;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SealedEpoch;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.Execution;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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
 * in the bucket. It computes the expected log from the bucket's contents, independently of the
 * replicas. The expected log consists of the consecutive entries within the root manifest's
 * segments.
 */
public final class S3BucketInvariant implements BucketInvariant {
  private final GroupId name = GroupId.of("sim");
  private final ObjectKeys keys;
  private final Map<String, byte[]> firstAttempts = new HashMap<>();
  private final Map<Long, UUID> owners = new HashMap<>();
  private final Map<Long, Long> notBefore = new HashMap<>();
  private final Map<Long, Long> ends = new HashMap<>();
  private final Set<String> contents = new HashSet<>();
  private final Set<UUID> registrations = new HashSet<>();
  private final List<ChainHash> log = new ArrayList<>();
  private final Set<ChainHash> denied = new HashSet<>();
  private @Nullable World world;
  private @Nullable SimBucket bucket;
  private @Nullable RootManifest root;
  private boolean retired;

  /** Creates a checker for a group with the given key prefix. */
  public S3BucketInvariant(String prefix) {
    keys = new ObjectKeys(prefix, name);
  }

  @Override
  public void attach(World ofRun, SimBucket ofGroup) {
    world = ofRun;
    bucket = ofGroup;
  }

  /** Returns the current root manifest, or null if the group has not been created. */
  public @Nullable RootManifest root() {
    return root;
  }

  /** Returns the last committed slot, as computed from the contents of the bucket. */
  public long lastSlot() {
    return log.size();
  }

  /**
   * Initializes the expected log from the initial snapshot of a log that was created by a backend
   * switch.
   */
  void startFrom(SnapshotLocation snapshot) {
    // Only the last hash is ever compared, so the earlier ones are placeholders.
    log.addAll(Collections.nCopies((int) snapshot.slot(), snapshot.hash()));
  }

  /**
   * Marks the log as retired by a backend switch, after which its entries and snapshots may be
   * deleted.
   */
  void retire() {
    retired = true;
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

  // Checks of the requests that replicas send.

  @Override
  public void onSent(SimRequest sent) {
    ParsedKey named = keys.parse(sent.key());
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        if (named instanceof ParsedKey.SlotKey slot
            && object(sent.key(), slot, create.bytes()) instanceof LogObject.Data data) {
          sendsData(sent, data, create.bytes());
        }
      }
      case ObjectRequest.Delete delete -> deletes(sent, named);
      case ObjectRequest.Put put ->
          require(
              !(named instanceof ParsedKey.SlotKey) && !(named instanceof ParsedKey.RootKey),
              "violated rule: Retry writes with identical content; a log slot or the root manifest"
                  + " was written unconditionally:",
              sent);
      case ObjectRequest.Replace replace ->
          require(
              !(named instanceof ParsedKey.SlotKey),
              "violated rule: Retry writes with identical content; a slot was overwritten:",
              sent);
      case ObjectRequest.Get get -> {}
      case ObjectRequest.List list -> {}
    }
  }

  private void sendsData(SimRequest sent, LogObject.Data data, byte[] bytes) {
    byte[] first = firstAttempts.putIfAbsent(sent.key(), bytes.clone());
    if (first != null) {
      hit("data resent");
      require(
          Arrays.equals(first, bytes),
          "violated rule: Retry writes with identical content; a retry has different content:",
          sent);
    }
    UUID owner = owners.get(data.epoch());
    require(
        data.writer().equals(owner),
        "violated rule: Claim a new epoch after every restart; epoch "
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
        "violated rule: Wait for the previous lease to expire before writing; the new leader wrote"
            + " before the lease expired:",
        sent);
  }

  private void deletes(SimRequest sent, @Nullable ParsedKey named) {
    RootManifest now = root;
    if (named == null || now == null) {
      // Other objects, such as member registrations, may be deleted at any time.
      return;
    }
    switch (named) {
      case ParsedKey.RootKey rootKey ->
          require(false, "the root manifest was deleted by", sent.node());
      case ParsedKey.SlotKey slot -> {
        Long end = ends.get(slot.epoch());
        require(
            end == null || slot.slot() != end,
            "violated rule: Keep the seal that ends an epoch; the seal was deleted:",
            sent);
        boolean orphan = end != null && slot.slot() > end;
        require(
            retired || orphan || slot.slot() < now.truncateSlot(),
            "violated rule: Raise the watermark before deleting; a slot was deleted that is not"
                + " below truncation watermark "
                + now.truncateSlot()
                + ":",
            sent);
        hit(orphan ? "orphan deleted" : "slot deleted");
      }
      case ParsedKey.SnapshotKey snapshot ->
          require(
              retired || !isReferenced(now, snapshot),
              "a snapshot was deleted while the root manifest still referenced it:",
              sent);
    }
  }

  private static boolean isReferenced(RootManifest root, ParsedKey.SnapshotKey key) {
    for (SnapshotLocation location : Arrays.asList(root.snapshot(), root.previousSnapshot())) {
      if (location != null
          && location.slot() == key.slot()
          && location.epoch() == key.epoch()
          && location.nonce() == key.nonce()) {
        return true;
      }
    }
    return false;
  }

  // Checks of the requests that the bucket executes.

  @Override
  public void onExecuted(Execution done) {
    SimRequest sent = done.request();
    ParsedKey named = keys.parse(sent.key());
    switch (named) {
      case ParsedKey.RootKey rootKey -> onRoot(done);
      case ParsedKey.SlotKey slot -> onSlot(done, slot);
      case ParsedKey.SnapshotKey snapshot -> {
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

  /**
   * Checks that a member registration is well-formed. Repeated registrations by the same process
   * are counted in the coverage statistics.
   */
  private void onRegistration(Execution done) {
    byte[] after = done.after();
    if (keys.registered(done.request().key()) != null && done.changed() && after != null) {
      try {
        if (!registrations.add(ObjectHeader.of(done.request().key(), after).writer())) {
          hit("registered again");
        }
      } catch (CorruptObjectException e) {
        throw new InvariantViolation(
            "a corrupt member registration was written: " + e.getMessage());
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
    require(after != null, "the root manifest was deleted from the bucket");
    RootManifest before = root;
    RootManifest now = decodeRoot(Objects.requireNonNull(after));
    require(
        contents.add(SimBucket.etag(after)),
        "violated rule: Give each root a new nonce; two root manifests have the same content:",
        now);
    if (done.request().answered()) {
      hit("root replaced after its sender gave up");
    }
    if (before == null) {
      require(
          now.version() == 1 && (now.epoch() == 1 || !log.isEmpty()),
          "expected version 1 and epoch 1 in the initial root manifest, but found",
          now);
    } else {
      checkTransition(before, now);
    }
    SnapshotLocation location = now.snapshot();
    if (location != null && (before == null || !location.equals(before.snapshot()))) {
      checkSnapshot(now, location);
    }
    owners.putIfAbsent(now.epoch(), now.leader().incarnation());
    require(
        owners.get(now.epoch()).equals(now.leader().incarnation()),
        "violated rule: Claim a new epoch after every restart; two different processes were the"
            + " leader of epoch",
        now.epoch());
    root = now;
    grow();
  }

  private void checkTransition(RootManifest before, RootManifest now) {
    SnapshotLocation old = before.snapshot();
    SnapshotLocation location = now.snapshot();
    boolean snapshotKept = old == null || (location != null && location.slot() >= old.slot());
    require(
        now.group().equals(before.group())
            && now.version() == before.version() + 1
            && now.epoch() >= before.epoch()
            && now.epoch() <= before.epoch() + 1
            && snapshotKept
            && now.truncateSlot() >= before.truncateSlot(),
        "invalid update of the root manifest from",
        before,
        "to",
        now);
    for (SealedEpoch sealed : now.history()) {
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
          "the current segment changed without an epoch change:",
          now.open());
    }
  }

  private void takenOver(RootManifest before, RootManifest now) {
    SealedEpoch ended = now.endOf(before.epoch());
    require(ended != null, "the root manifest has no end slot for epoch", before.epoch());
    long end = Objects.requireNonNull(ended).end();
    ends.put(before.epoch(), end);
    require(
        end == log.size() + 1L && now.open().start() == end,
        "epoch "
            + now.epoch()
            + " begins at slot "
            + now.open().start()
            + ", but the log ends at slot",
        log.size());
    require(
        ended.hash().equals(lastHash()) && now.open().parent().equals(lastHash()),
        "the parent hash of the new epoch does not match the log at slot",
        end - 1);
    String key = keys.slot(before.epoch(), end);
    byte[] existing = bucket().get(key);
    ParsedKey.SlotKey slot = new ParsedKey.SlotKey(before.epoch(), end);
    // Skip this check if sealing is deliberately disabled, so that the simulation can show the
    // consequences.
    require(
        Rule.SEAL.isOff()
            || (existing != null && object(key, slot, existing) instanceof LogObject.Seal),
        "violated rule: Seal the log before becoming leader; the previous epoch has no seal at its"
            + " end slot:",
        key);
    notBefore.put(now.epoch(), world().now() + before.leaseMillis() * 1_000_000);
    hit("take-over");
    recordSealCoverage(before.epoch(), end);
  }

  private void recordSealCoverage(long epoch, long end) {
    boolean data = false;
    boolean seals = false;
    for (long slot = end + 1; slot <= end + 16; slot++) {
      byte[] existing = bucket().get(keys.slot(epoch, slot));
      if (existing != null) {
        ParsedKey.SlotKey named = new ParsedKey.SlotKey(epoch, slot);
        boolean isData = object(keys.slot(epoch, slot), named, existing) instanceof LogObject.Data;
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

  private void checkSnapshot(RootManifest now, SnapshotLocation location) {
    require(
        location.slot() <= log.size() && log.get((int) location.slot() - 1).equals(location.hash()),
        "the published snapshot does not match the log:",
        location);
    String key = keys.manifest(location);
    byte[] existing = bucket().get(key);
    require(existing != null, "the published snapshot has no manifest:", key);
    try {
      SnapshotManifest manifest =
          SnapshotManifest.decode(key, now.group(), location, Objects.requireNonNull(existing));
      for (int part = 0; part < manifest.parts(); part++) {
        require(
            bucket().get(keys.part(location, part)) != null,
            "the published snapshot is missing part",
            part);
      }
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
    hit("snapshot published");
    if (now.truncateSlot() > 1) {
      hit("log truncated");
    }
  }

  private void onSlot(Execution done, ParsedKey.SlotKey slot) {
    SimRequest sent = done.request();
    byte[] before = done.before();
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        LogObject wanted = object(sent.key(), slot, create.bytes());
        if (done.changed()) {
          created(sent, wanted, slot);
        } else if (before != null && done.result() instanceof ObjectResult.PreconditionFailed) {
          if (wanted instanceof LogObject.Data) {
            checkConflict(sent, object(sent.key(), slot, before), before);
          }
        }
      }
      case ObjectRequest.Delete delete -> {
        if (before != null && sent.answered()) {
          hit("late delete");
        }
      }
      case ObjectRequest.Get get -> {
        RootManifest now = root;
        if (now != null && before != null && slot.slot() < now.truncateSlot()) {
          hit("junk slot read");
        }
      }
      case ObjectRequest.Put put -> {}
      case ObjectRequest.Replace replace -> {}
      case ObjectRequest.List list -> {}
    }
  }

  private void checkConflict(SimRequest sent, LogObject existing, byte[] before) {
    boolean own = Arrays.equals(before, sent.bytes());
    require(
        own || existing instanceof LogObject.Seal,
        "violated rule: Retry writes with identical content; the slot already holds different"
            + " data:",
        sent,
        "by",
        existing);
    hit(own ? "412 on own data" : "412 on a seal");
  }

  private void created(SimRequest sent, LogObject wanted, ParsedKey.SlotKey slot) {
    RootManifest now =
        Objects.requireNonNull(root, "a slot was written before the root manifest was created");
    Long end = ends.get(slot.epoch());
    boolean below = slot.slot() < now.truncateSlot();
    if (wanted instanceof LogObject.Seal) {
      hit(below ? "junk seal below the watermark" : "seal");
      return;
    }
    if (end != null) {
      require(
          slot.slot() != end,
          "violated rule: Keep the seal that ends an epoch; an entry replaced the seal:",
          sent);
      hit(slot.slot() > end ? "orphan after the take-over" : "late data below the end");
    }
    if (below) {
      hit("late data below the watermark");
    }
    if (slot.slot() <= log.size() && end != null && slot.slot() < end) {
      ChainHash hash = ((LogObject.Data) wanted).entry().hash();
      require(
          hash.equals(log.get((int) slot.slot() - 1)),
          "violated rule: Retry writes with identical content; a delayed write differs from the"
              + " committed entry:",
          sent);
    }
    grow();
  }

  /** Extends the expected log with all entries that are now committed in the bucket. */
  private void grow() {
    RootManifest now = root;
    while (now != null) {
      long next = log.size() + 1L;
      EpochSegment segment = now.segmentOf(next);
      if (segment == null) {
        return;
      }
      String key = keys.slot(segment.epoch(), next);
      byte[] existing = bucket().get(key);
      ParsedKey.SlotKey named = new ParsedKey.SlotKey(segment.epoch(), next);
      if (existing == null || !(object(key, named, existing) instanceof LogObject.Data data)) {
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

  // Checks of the commit outcomes that replicas report.

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    require(
        entry.slot() <= log.size(),
        node + " committed slot " + entry.slot() + ", but the log in the bucket ends at slot",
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
    boolean existing =
        entry.slot() <= log.size() && log.get((int) entry.slot() - 1).equals(entry.hash());
    require(!existing, node + " reported a committed entry as not committed:", entry);
  }

  private ChainHash lastHash() {
    return log.isEmpty() ? ChainHash.ROOT : log.getLast();
  }

  private SimBucket bucket() {
    return Objects.requireNonNull(bucket);
  }

  RootManifest decodeRoot(byte[] bytes) {
    try {
      return RootManifest.decode(keys.root(), name, bytes);
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  private LogObject object(String key, ParsedKey.SlotKey slot, byte[] bytes) {
    RootManifest now = root;
    UUID group = now == null ? new UUID(0, 0) : now.group();
    try {
      return LogObject.decode(key, group, slot.epoch(), slot.slot(), bytes);
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String describe(String key, byte[] bytes) {
    ParsedKey named = keys.parse(key);
    return switch (named) {
      case ParsedKey.RootKey rootKey -> describe(decodeRoot(bytes));
      case ParsedKey.SlotKey slot ->
          switch (object(key, slot, bytes)) {
            case LogObject.Data data -> "data " + data.entry();
            case LogObject.Seal seal -> "seal";
          };
      case ParsedKey.SnapshotKey snapshot -> bytes.length + " bytes of a snapshot";
      case null -> bytes.length + " bytes";
    };
  }

  private static String describe(RootManifest root) {
    SnapshotLocation location = root.snapshot();
    return (root.isRetired() ? "tombstone version " : "root version ")
        + root.version()
        + ", epoch "
        + root.epoch()
        + " of "
        + root.leader().node()
        + " from slot "
        + root.open().start()
        + (location == null ? "" : ", snapshot of slot " + location.slot())
        + (root.truncateSlot() == 1 ? "" : ", watermark " + root.truncateSlot());
  }
}
