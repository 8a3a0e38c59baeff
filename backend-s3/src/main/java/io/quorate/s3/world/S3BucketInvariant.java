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
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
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
  private final Map<Long, Long> earliestWriteByEpoch = new HashMap<>();
  private final Map<Long, Long> endSlotByEpoch = new HashMap<>();
  private final Set<String> rootEtags = new HashSet<>();
  private final Set<UUID> registrations = new HashSet<>();
  private final List<ChainHash> log = new ArrayList<>();
  private final Set<ChainHash> reportedUncommitted = new HashSet<>();
  private @Nullable World world;
  private @Nullable SimBucket bucket;
  private @Nullable RootManifest root;
  private boolean retired;

  /** Creates a checker for a group with the given key prefix. */
  public S3BucketInvariant(String prefix) {
    keys = new ObjectKeys(prefix, name);
  }

  @Override
  public void attach(World simWorld, SimBucket simBucket) {
    world = simWorld;
    bucket = simBucket;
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

  /** Returns the object in a slot, or null if there is none. */
  public @Nullable LogObject objectAt(long epoch, long slot) {
    byte[] bytes = bucket().get(keys.slot(epoch, slot));
    return bytes == null ? null : decodeLogObject(new ParsedKey.SlotKey(epoch, slot), bytes);
  }

  /** Returns the group's keys. */
  public ObjectKeys keys() {
    return keys;
  }

  private World world() {
    return Objects.requireNonNull(world);
  }

  private void recordCoverage(String event) {
    world().coverage().hit("s3." + event);
  }

  private static void require(boolean condition, String rule, Object... details) {
    if (!condition) {
      StringBuilder text = new StringBuilder(rule);
      for (Object each : details) {
        text.append(' ').append(each);
      }
      throw new InvariantViolation(text.toString());
    }
  }

  // Checks of the requests that replicas send.

  @Override
  public void onSent(SimRequest sent) {
    ParsedKey parsedKey = keys.parse(sent.key());
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        if (parsedKey instanceof ParsedKey.SlotKey slot
            && decodeLogObject(slot, create.bytes()) instanceof LogObject.Data data) {
          checkDataWrite(sent, data, create.bytes());
        }
      }
      case ObjectRequest.Delete delete -> checkDelete(sent, parsedKey);
      case ObjectRequest.Put put ->
          require(
              !(parsedKey instanceof ParsedKey.SlotKey)
                  && !(parsedKey instanceof ParsedKey.RootKey),
              "violated rule: Retry writes with identical content; a log slot or the root manifest"
                  + " was written unconditionally:",
              sent);
      case ObjectRequest.Replace replace ->
          require(
              !(parsedKey instanceof ParsedKey.SlotKey),
              "violated rule: Retry writes with identical content; a slot was overwritten:",
              sent);
      case ObjectRequest.Get get -> {}
      case ObjectRequest.List list ->
          require(
              list.listsDirectory(), "S3 Express refuses a prefix without a final slash:", sent);
    }
  }

  private void checkDataWrite(SimRequest sent, LogObject.Data data, byte[] bytes) {
    byte[] first = firstAttempts.putIfAbsent(sent.key(), bytes.clone());
    if (first != null) {
      recordCoverage("data resent");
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
    Long earliest = earliestWriteByEpoch.get(data.epoch());
    require(
        earliest == null || world().now() >= earliest,
        "violated rule: Wait for the previous lease to expire before writing; the new leader wrote"
            + " before the lease expired:",
        sent);
  }

  private void checkDelete(SimRequest sent, @Nullable ParsedKey parsedKey) {
    RootManifest currentRoot = root;
    if (parsedKey == null || currentRoot == null) {
      // Other objects, such as member registrations, may be deleted at any time.
      return;
    }
    switch (parsedKey) {
      case ParsedKey.RootKey rootKey ->
          require(false, "the root manifest was deleted by", sent.node());
      case ParsedKey.SlotKey slot -> {
        Long end = endSlotByEpoch.get(slot.epoch());
        require(
            end == null || slot.slot() != end,
            "violated rule: Keep the fence marker that ends an epoch; the marker was deleted:",
            sent);
        boolean orphan = end != null && slot.slot() > end;
        require(
            retired || orphan || slot.slot() < currentRoot.truncateSlot(),
            "violated rule: Raise the watermark before deleting; a slot was deleted that is not"
                + " below truncation watermark "
                + currentRoot.truncateSlot()
                + ":",
            sent);
        recordCoverage(orphan ? "orphan deleted" : "slot deleted");
      }
      case ParsedKey.SnapshotKey snapshot ->
          require(
              retired
                  || !(snapshot.belongsTo(currentRoot.snapshot())
                      || snapshot.belongsTo(currentRoot.previousSnapshot())),
              "a snapshot was deleted while the root manifest still referenced it:",
              sent);
    }
  }

  // Checks of the requests that the bucket executes.

  @Override
  public void onExecuted(Execution execution) {
    SimRequest sent = execution.request();
    ParsedKey parsedKey = keys.parse(sent.key());
    switch (parsedKey) {
      case ParsedKey.RootKey rootKey -> onRoot(execution);
      case ParsedKey.SlotKey slot -> onSlot(execution, slot);
      case ParsedKey.SnapshotKey snapshot -> {
        byte[] before = execution.before();
        byte[] after = execution.after();
        require(
            before == null || after == null || Arrays.equals(before, after),
            "a snapshot key was reused with different content:",
            sent);
      }
      case null -> onRegistration(execution);
    }
  }

  /**
   * Checks that a member registration is well-formed. Repeated registrations by the same process
   * are counted in the coverage statistics.
   */
  private void onRegistration(Execution execution) {
    byte[] after = execution.after();
    if (keys.parseRegistrationKey(execution.request().key()) != null
        && execution.changed()
        && after != null) {
      try {
        if (!registrations.add(ObjectHeader.decode(execution.request().key(), after).writer())) {
          recordCoverage("registered again");
        }
      } catch (CorruptObjectException e) {
        throw new InvariantViolation(
            "a corrupt member registration was written: " + e.getMessage());
      }
    }
  }

  private void onRoot(Execution execution) {
    byte[] after = execution.after();
    if (!execution.changed()) {
      if (execution.result() instanceof ObjectResult.PreconditionFailed
          && execution.request().request() instanceof ObjectRequest.Replace) {
        recordCoverage("root replacement lost");
      }
      return;
    }
    require(after != null, "the root manifest was deleted from the bucket");
    RootManifest before = root;
    RootManifest currentRoot = decodeRoot(Objects.requireNonNull(after));
    require(
        rootEtags.add(SimBucket.etag(after)),
        "violated rule: Give each root a new nonce; two root manifests have the same content:",
        currentRoot);
    if (execution.request().answered()) {
      recordCoverage("root replaced after its sender gave up");
    }
    if (before == null) {
      require(
          currentRoot.version() == 1
              && (currentRoot.epoch() == 1 || !log.isEmpty() || execution.before() != null),
          "expected version 1 and epoch 1 in the initial root manifest, but found",
          currentRoot);
    } else {
      checkTransition(before, currentRoot);
    }
    SnapshotLocation location = currentRoot.snapshot();
    if (location != null && (before == null || !location.equals(before.snapshot()))) {
      checkSnapshot(currentRoot, location);
    }
    owners.putIfAbsent(currentRoot.epoch(), currentRoot.leader().runId());
    require(
        owners.get(currentRoot.epoch()).equals(currentRoot.leader().runId()),
        "violated rule: Claim a new epoch after every restart; two different processes were the"
            + " leader of epoch",
        currentRoot.epoch());
    root = currentRoot;
    extendExpectedLog();
  }

  private void checkTransition(RootManifest before, RootManifest currentRoot) {
    SnapshotLocation old = before.snapshot();
    SnapshotLocation location = currentRoot.snapshot();
    boolean snapshotKept = old == null || (location != null && location.slot() >= old.slot());
    require(
        currentRoot.group().equals(before.group())
            && currentRoot.version() == before.version() + 1
            && currentRoot.epoch() >= before.epoch()
            && currentRoot.epoch() <= before.epoch() + 1
            && snapshotKept
            && currentRoot.truncateSlot() >= before.truncateSlot(),
        "invalid update of the root manifest from",
        before,
        "to",
        currentRoot);
    for (FencedEpoch fenced : currentRoot.history()) {
      Long end = endSlotByEpoch.get(fenced.epoch());
      require(
          end == null ? fenced.epoch() == before.epoch() : end == fenced.end(),
          "the recorded end of an epoch changed from " + end + " to",
          fenced);
    }
    if (currentRoot.epoch() > before.epoch()) {
      checkTakeover(before, currentRoot);
    } else {
      require(
          currentRoot.openSegment().equals(before.openSegment()),
          "the current segment changed without an epoch change:",
          currentRoot.openSegment());
    }
  }

  private void checkTakeover(RootManifest before, RootManifest currentRoot) {
    FencedEpoch ended = currentRoot.endOf(before.epoch());
    require(ended != null, "the root manifest has no end slot for epoch", before.epoch());
    long end = Objects.requireNonNull(ended).end();
    endSlotByEpoch.put(before.epoch(), end);
    require(
        end == log.size() + 1L && currentRoot.openSegment().start() == end,
        "epoch "
            + currentRoot.epoch()
            + " begins at slot "
            + currentRoot.openSegment().start()
            + ", but the log ends at slot",
        log.size());
    require(
        ended.hash().equals(lastHash()) && currentRoot.openSegment().parent().equals(lastHash()),
        "the parent hash of the new epoch does not match the log at slot",
        end - 1);
    // Skip this check if fencing is deliberately disabled, so that the simulation can show the
    // consequences.
    require(
        Rule.SEAL.isOff() || objectAt(before.epoch(), end) instanceof LogObject.FenceMarker,
        "violated rule: Fence the log before becoming leader; the previous epoch has no marker"
            + " at its end slot:",
        keys.slot(before.epoch(), end));
    earliestWriteByEpoch.put(currentRoot.epoch(), world().now() + before.leaseMillis() * 1_000_000);
    recordCoverage("take-over");
    recordFenceMarkerCoverage(before.epoch(), end);
  }

  private void recordFenceMarkerCoverage(long epoch, long end) {
    boolean data = false;
    boolean markers = false;
    for (long slot = end + 1; slot <= end + 16; slot++) {
      LogObject existing = objectAt(epoch, slot);
      data |= existing instanceof LogObject.Data;
      markers |= existing instanceof LogObject.FenceMarker;
    }
    if (data) {
      recordCoverage("orphan above a seal");
    }
    if (data && markers) {
      recordCoverage("volley partly won");
    }
  }

  private void checkSnapshot(RootManifest currentRoot, SnapshotLocation location) {
    require(
        location.slot() <= log.size() && log.get((int) location.slot() - 1).equals(location.hash()),
        "the published snapshot does not match the log:",
        location);
    String key = keys.manifest(location);
    byte[] existing = bucket().get(key);
    require(existing != null, "the published snapshot has no manifest:", key);
    try {
      SnapshotManifest manifest =
          SnapshotManifest.decode(
              key, currentRoot.group(), location, Objects.requireNonNull(existing));
      for (int part = 0; part < manifest.partCount(); part++) {
        require(
            bucket().get(keys.part(location, part)) != null,
            "the published snapshot is missing part",
            part);
      }
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
    recordCoverage("snapshot published");
    if (currentRoot.truncateSlot() > 1) {
      recordCoverage("log truncated");
    }
  }

  private void onSlot(Execution execution, ParsedKey.SlotKey slot) {
    SimRequest sent = execution.request();
    byte[] before = execution.before();
    switch (sent.request()) {
      case ObjectRequest.Create create -> {
        LogObject written = decodeLogObject(slot, create.bytes());
        if (execution.changed()) {
          checkCreatedSlot(sent, written, slot);
        } else if (before != null
            && execution.result() instanceof ObjectResult.PreconditionFailed) {
          if (written instanceof LogObject.Data) {
            checkConflict(sent, decodeLogObject(slot, before), before);
          }
        }
      }
      case ObjectRequest.Delete delete -> {
        if (before != null && sent.answered()) {
          recordCoverage("late delete");
        }
      }
      case ObjectRequest.Get get -> {
        RootManifest currentRoot = root;
        if (currentRoot != null && before != null && slot.slot() < currentRoot.truncateSlot()) {
          recordCoverage("junk slot read");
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
        own || existing instanceof LogObject.FenceMarker,
        "violated rule: Retry writes with identical content; the slot already holds different"
            + " data:",
        sent,
        "by",
        existing);
    recordCoverage(own ? "412 on own data" : "412 on a seal");
  }

  private void checkCreatedSlot(SimRequest sent, LogObject written, ParsedKey.SlotKey slot) {
    RootManifest currentRoot =
        Objects.requireNonNull(root, "a slot was written before the root manifest was created");
    Long end = endSlotByEpoch.get(slot.epoch());
    boolean below = slot.slot() < currentRoot.truncateSlot();
    if (written instanceof LogObject.FenceMarker) {
      recordCoverage(below ? "junk seal below the watermark" : "seal");
      return;
    }
    if (end != null) {
      require(
          slot.slot() != end,
          "violated rule: Keep the fence marker that ends an epoch; an entry replaced the marker:",
          sent);
      recordCoverage(slot.slot() > end ? "orphan after the take-over" : "late data below the end");
    }
    if (below) {
      recordCoverage("late data below the watermark");
    }
    if (slot.slot() <= log.size() && end != null && slot.slot() < end) {
      ChainHash hash = ((LogObject.Data) written).entry().hash();
      require(
          hash.equals(log.get((int) slot.slot() - 1)),
          "violated rule: Retry writes with identical content; a delayed write differs from the"
              + " committed entry:",
          sent);
    }
    extendExpectedLog();
  }

  /** Extends the expected log with all entries that are now committed in the bucket. */
  private void extendExpectedLog() {
    RootManifest currentRoot = root;
    while (currentRoot != null) {
      long next = log.size() + 1L;
      EpochSlotRange segment = currentRoot.segmentOf(next);
      if (segment == null || !(objectAt(segment.epoch(), next) instanceof LogObject.Data data)) {
        return;
      }
      require(
          data.entry().parentHash().equals(lastHash()), "the hash chain is broken at slot", next);
      require(
          !reportedUncommitted.contains(data.entry().hash()),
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
    recordCoverage("outcome not committed");
    reportedUncommitted.add(entry.hash());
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

  /** Decodes a root manifest of the group, which must be intact. */
  public RootManifest decodeRoot(byte[] bytes) {
    try {
      return RootManifest.decode(keys.root(), name, bytes);
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  /** Decodes the object in a slot, which must be intact. */
  public LogObject decodeLogObject(ParsedKey.SlotKey slot, byte[] bytes) {
    RootManifest currentRoot = root;
    UUID group = currentRoot == null ? new UUID(0, 0) : currentRoot.group();
    try {
      return LogObject.decode(
          keys.slot(slot.epoch(), slot.slot()), group, slot.epoch(), slot.slot(), bytes);
    } catch (CorruptObjectException e) {
      throw new InvariantViolation(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String describe(String key, byte[] bytes) {
    ParsedKey parsedKey = keys.parse(key);
    return switch (parsedKey) {
      case ParsedKey.RootKey rootKey -> describe(decodeRoot(bytes));
      case ParsedKey.SlotKey slot ->
          switch (decodeLogObject(slot, bytes)) {
            case LogObject.Data data -> "data " + data.entry();
            case LogObject.FenceMarker marker -> "seal";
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
        + root.openSegment().start()
        + (location == null ? "" : ", snapshot of slot " + location.slot())
        + (root.truncateSlot() == 1 ? "" : ", watermark " + root.truncateSlot());
  }
}
