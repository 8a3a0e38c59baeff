// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogView;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.FrozenOutbox;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks global invariants across all replicas and disks, and fails the run at the first violation.
 * It builds the authoritative log from the replicas' commits: the first commit of a slot fixes its
 * entry, and all later commits must match.
 */
public final class Oracle {
  /**
   * The number of slots between comparisons of the replicas' timers and effects. It is large enough
   * to make the cost of the comparisons negligible.
   */
  private static final int OUTBOX_EVERY_SLOTS = 8;

  private final World world;
  private final Traits traits;
  private List<? extends ProtocolInvariant> describers = List.of();
  private final SortedMap<NodeId, SimDisk> disks;
  private final List<@Nullable Entry> committed = new ArrayList<>();
  private final List<Long> commitEpochs = new ArrayList<>();
  private final TreeMap<Long, NodeId> leaders = new TreeMap<>();
  private final Map<Long, Long> digests = new HashMap<>();
  private final Map<Long, Long> outboxes = new HashMap<>();
  private final HashSet<ChainHash> reportedNotCommitted = new HashSet<>();
  private final HashSet<Long> sequences = new HashSet<>();
  private final Slab.Cursor cursor = new Slab.Cursor();
  private long committedIndex;
  private boolean comparesSnapshots = true;
  private Consumer<NodeId> newLeaderListener = node -> {};
  private BiConsumer<Entry, Settlement> settlementListener = (entry, settlement) -> {};
  private final Map<Long, SnapshotRef> snapshots = new HashMap<>();
  private final Map<NodeId, Long> commitSlots = new HashMap<>();
  private final Map<WriteId, Truncation> truncations = new HashMap<>();
  private final Map<NodeId, Configuration> configurations = new HashMap<>();
  private @Nullable Configuration committedMembers;
  private @Nullable SealListener sealListener;
  private @Nullable Successor successor;

  /** Whether slots may commit unobserved, which leaves nulls in {@link #committed}. */
  private boolean partial;

  /** Returns the name of the replica on a machine. */
  private UnaryOperator<NodeId> names = machine -> machine;

  /** Decides whether a committed seal command ends the log. */
  public interface SealListener {
    /** Called for each seal command until the listener has called {@link Oracle#seal}. */
    void onSealCommitted(Entry entry, long index, byte[] payload);
  }

  /** The oracle of the next backend, and the index and epoch at which that backend takes over. */
  private record Successor(Oracle oracle, long afterIndex, long fromEpoch) {}

  /**
   * Creates an oracle with an empty log.
   *
   * @param disks the disks of all members, which are read at every commit
   */
  public Oracle(World world, Traits traits, SortedMap<NodeId, SimDisk> disks) {
    this.world = world;
    this.traits = traits;
    this.disks = disks;
  }

  /**
   * Returns an oracle for another log on the same machines. That log may start at any slot, and
   * machines that the oracle does not observe may extend it.
   *
   * @param replicaNames returns the name of the replica on a machine
   */
  public Oracle forOtherLog(Traits otherTraits, UnaryOperator<NodeId> replicaNames) {
    Oracle other = new Oracle(world, otherTraits, disks);
    other.partial = true;
    other.names = replicaNames;
    other.comparesSnapshots = comparesSnapshots;
    return other;
  }

  NodeId nameOf(NodeId machine) {
    return names.apply(machine);
  }

  /**
   * Initializes the committed log with the entries preserved by a restore or a forced recovery.
   *
   * @param log all entries from slot 1 on, including those that a snapshot covers
   * @param lastIndex the index after which commands continue
   */
  public void inherit(List<Entry> log, long lastIndex) {
    for (Entry entry : log) {
      committed.add(entry);
      commitEpochs.add(entry.epoch());
    }
    committedIndex = lastIndex;
  }

  /** Sets the listener for seal commands. It remains registered across backend switches. */
  public void onSeal(SealListener listener) {
    sealListener = listener;
  }

  /**
   * Seals the log at its last committed entry, and returns the oracle for the next generation. This
   * oracle keeps checking the old protocol, which may commit further entries.
   *
   * @param members the initial members of the next generation
   */
  public Oracle seal(Traits nextTraits, Configuration members) {
    Oracle next = new Oracle(world, nextTraits, disks);
    next.inherit(committed.stream().map(Objects::requireNonNull).toList(), committedIndex);
    next.committedMembers = nextTraits.sharedStore() ? null : members;
    next.comparesSnapshots = comparesSnapshots;
    next.newLeaderListener = newLeaderListener;
    next.settlementListener = settlementListener;
    next.sealListener = sealListener;
    next.snapshots.putAll(snapshots);
    successor = new Successor(next, committedIndex, members.firstEpoch());
    return next;
  }

  /**
   * Returns the oracle responsible for the given command index, which is either this oracle or that
   * of a later backend.
   */
  public Oracle forIndex(long index) {
    return successor != null && index > successor.afterIndex
        ? successor.oracle.forIndex(index)
        : this;
  }

  /**
   * Returns the oracle responsible for the given epoch, which is either this oracle or that of a
   * later backend.
   */
  public Oracle forEpoch(long epoch) {
    return successor != null && epoch >= successor.fromEpoch
        ? successor.oracle.forEpoch(epoch)
        : this;
  }

  /** Sets the protocol invariants whose {@code describe} methods are used to format trace lines. */
  public void describeWith(List<? extends ProtocolInvariant> protocol) {
    describers = protocol;
  }

  /** Records the configuration that a replica now uses. */
  void onConfigured(NodeId node, Configuration configuration) {
    configurations.put(node, configuration);
  }

  /** Returns the last configuration that a replica reported, or null if there is none. */
  public @Nullable Configuration configurationOf(NodeId node) {
    return configurations.get(node);
  }

  /** Returns the latest committed configuration, or null if the log has none. */
  public @Nullable Configuration members() {
    return committedMembers;
  }

  /** Returns true if there is a committed configuration and it excludes the replica. */
  public boolean isRemoved(NodeId node) {
    Configuration members = committedMembers;
    return members != null && !members.has(node);
  }

  /** Sets the listener for new leaders. */
  public void onTakeover(Consumer<NodeId> listener) {
    newLeaderListener = listener;
  }

  /** Sets the listener for entries that record the outcome of an effect. */
  public void onSettlement(BiConsumer<Entry, Settlement> listener) {
    settlementListener = listener;
  }

  /** Returns the expected properties of the protocol. */
  public Traits traits() {
    return traits;
  }

  /** Returns the highest slot that any replica has committed. */
  public long lastSlot() {
    return committed.size();
  }

  /** Returns the highest command index that any replica has committed. */
  public long lastIndex() {
    return committedIndex;
  }

  /** Returns the committed entry at a slot, or null if there is none yet. */
  public @Nullable Entry entry(long slot) {
    return slot < 1 || slot > committed.size() ? null : committed.get((int) slot - 1);
  }

  /** Returns the consensus time of the last committed entry, or 0 if there is none. */
  public long lastTimeNanos() {
    Entry last = entry(lastSlot());
    return last == null ? 0 : last.timeNanos();
  }

  /**
   * Returns the last committed slot whose entry is from an earlier epoch, or 0 if there is none.
   */
  public long lastSlotBefore(long epoch) {
    for (long slot = lastSlot(); slot > 0; slot--) {
      Entry entry = entry(slot);
      if (entry != null && entry.epoch() < epoch) {
        return slot;
      }
    }
    return 0;
  }

  /** Returns the leader of each epoch. */
  public SortedMap<Long, NodeId> leaders() {
    return leaders;
  }

  /**
   * Checks a replica's commit of {@code slot}, using the entry in its log or on its disk.
   *
   * @param epoch the replica's current epoch, which may be later than the entry's
   */
  void onCommit(NodeId node, long slot, long epoch, LogView log) {
    commitSlots.put(node, slot);
    SimDisk disk = disk(node);
    Entry entry = log.get(slot);
    if (entry == null) {
      entry = disk.entry(slot);
    }
    Entry known = entry(slot);
    if (entry == null) {
      if ((known == null && !partial) || disk.base().slot() < slot) {
        world.fail(node + " committed slot " + slot + ", but does not hold an entry at that slot");
      }
      return;
    }
    if (known != null) {
      if (!known.hash().equals(entry.hash())) {
        world.fail(
            "logs diverge: at slot "
                + slot
                + " "
                + node
                + " commits "
                + entry
                + ", but the committed entry is "
                + known);
      }
      return;
    }
    if (partial && slot <= committed.size()) {
      committed.set((int) slot - 1, entry);
      return;
    }
    while (partial && committed.size() + 1 < slot) {
      committed.add(null);
      commitEpochs.add(Long.MAX_VALUE);
    }
    if (slot != committed.size() + 1) {
      world.fail(
          node
              + " committed slot "
              + slot
              + " before any replica had committed slot "
              + (committed.size() + 1));
      return;
    }
    if (reportedNotCommitted.contains(entry.hash())) {
      world.fail(node + " committed " + entry + ", which was reported to clients as not committed");
      return;
    }
    // Only the leader is sure to have the configuration in which the entry was committed.
    if (!partial || (node.equals(leaders.get(epoch)) && configurations.containsKey(node))) {
      checkDurable(node, entry);
      if (partial && committedMembers == null && traits.quorumOfDisks()) {
        committedMembers = configurations.get(node);
      }
    }
    long in = Math.max(epoch, entry.epoch());
    checkNewerLeaders(node, entry, in);
    committed.add(entry);
    commitEpochs.add(in);
    committedIndex = Math.max(committedIndex, entry.lastIndex());
    countCommands(entry);
    if (entry.kind() == EntryKind.CONFIGURATION) {
      committedMembers = Configuration.decode(entry.body());
    }
    world.trace(TraceKind.COMMIT, node.value(), entry, entry.hash().low());
  }

  private void countCommands(Entry entry) {
    if (entry.kind() != EntryKind.COMMANDS) {
      return;
    }
    cursor.reset(entry);
    // Commands after a seal have no effect.
    for (long index = entry.firstIndex(); successor == null && cursor.advance(); index++) {
      switch (cursor.kind()) {
        case SESSION -> {
          if (!sequences.add(cursor.session() << 24 ^ cursor.sequence())) {
            world.coverage().hit("session.command logged again");
          }
        }
        case PLAIN -> {}
        case OPEN_SESSION -> world.coverage().hit("session.open logged");
        case CLOSE_SESSION -> world.coverage().hit("session.close logged");
        case KEEP_ALIVE -> world.coverage().hit("session.keep-alive logged");
        case EXPIRE_SESSIONS -> world.coverage().hit("session.expiry logged");
        case CONTROL -> world.coverage().hit("apply.control logged");
        case MACHINE -> world.coverage().hit("apply.machine logged");
        case DIGEST -> world.coverage().hit("apply.results logged");
        case CHECKPOINT -> world.coverage().hit("apply.checkpoint logged");
        case TIMER -> world.coverage().hit("outbox.timer logged");
        case EFFECT -> {
          world.coverage().hit("outbox.settlement logged");
          settlementListener.accept(entry, Settlement.decode(cursor.payload()));
        }
        case SEAL -> {
          world.coverage().hit("switch.seal logged");
          if (sealListener != null) {
            sealListener.onSealCommitted(entry, index, cursor.payload());
          }
        }
        case UNDER_EPOCH -> world.coverage().hit("epoch.command logged");
      }
    }
  }

  private void checkDurable(NodeId node, Entry entry) {
    if (!traits.quorumOfDisks()) {
      return;
    }
    Configuration members = configurations.get(node);
    int quorum = traits.committedOnDisks();
    if (quorum == 0 && members != null && !members.members().isEmpty()) {
      if (!members.quorumHolds(voter -> holds(voter, entry))) {
        world.fail(
            Violation.Kind.NOT_DURABLE,
            node
                + " committed "
                + entry
                + ", but the entry is not durable on a quorum of "
                + members);
      }
      return;
    }
    long holders = disks.values().stream().filter(d -> d.holds(entry.slot(), entry.hash())).count();
    if (holders < (quorum == 0 ? disks.size() / 2 + 1 : quorum)) {
      world.fail(
          Violation.Kind.NOT_DURABLE,
          node
              + " committed "
              + entry
              + ", but the entry is durable on "
              + holders
              + " of "
              + disks.size());
    }
  }

  private boolean holds(NodeId replica, Entry entry) {
    for (NodeId machine : disks.keySet()) {
      if (nameOf(machine).equals(replica) && disk(machine).holds(entry.slot(), entry.hash())) {
        return true;
      }
    }
    return false;
  }

  private void checkNewerLeaders(NodeId node, Entry entry, long commitEpoch) {
    if (!traits.leaderComplete() || leaders.isEmpty() || leaders.lastKey() <= commitEpoch) {
      return;
    }
    NodeId leader = leaders.lastEntry().getValue();
    if (!disk(leader).holds(entry.slot(), entry.hash())) {
      world.fail(
          Violation.Kind.INCOMPLETE_LEADER,
          node
              + " committed "
              + entry
              + ", but "
              + leader
              + ", the leader of epoch "
              + leaders.lastKey()
              + ", does not hold that entry");
    }
  }

  /**
   * Called when a replica reports that an entry it proposed will never commit. Checks that this is
   * true.
   */
  void onNotCommitted(NodeId node, Entry entry) {
    world.coverage().hit("proposal.denied for good");
    reportedNotCommitted.add(entry.hash());
    Entry known = entry(entry.slot());
    if (known != null && known.hash().equals(entry.hash())) {
      world.fail(node + " reports a committed entry as not committed: " + entry);
    }
  }

  /** Records and checks a role change. */
  void onRole(NodeId node, RoleChange change, LogView log) {
    world.trace(
        TraceKind.ROLE, node.value(), new RoleChangeEvent(change, describers), change.epoch());
    if (!nameOf(node).equals(change.leader()) || change.role() != Role.LEADER) {
      return;
    }
    world.coverage().hit("leader.elected");
    NodeId other = leaders.putIfAbsent(change.epoch(), node);
    if (other != null && !other.equals(node)) {
      world.fail(
          Violation.Kind.TWO_LEADERS,
          "two leaders in epoch " + change.epoch() + ": " + other + " and " + node);
      return;
    }
    newLeaderListener.accept(node);
    Entry last = lastCommittedBefore(change.epoch());
    if (!traits.leaderComplete() || last == null) {
      return;
    }
    Entry held = log.get(last.slot());
    boolean complete =
        held != null ? held.hash().equals(last.hash()) : disk(node).holds(last.slot(), last.hash());
    if (!complete) {
      world.fail(
          Violation.Kind.INCOMPLETE_LEADER,
          node + " leads epoch " + change.epoch() + " without the committed " + last);
    }
  }

  /**
   * Returns the last entry that was committed, not just created, before the given epoch. In VSR, an
   * op of view 1 can commit in view 3 while a delayed primary starts view 2 without it.
   */
  private @Nullable Entry lastCommittedBefore(long epoch) {
    int slot = committed.size();
    while (slot > 0 && commitEpochs.get(slot - 1) >= epoch) {
      slot--;
    }
    return entry(slot);
  }

  private record WriteId(NodeId node, long token) {}

  private record Truncation(long epoch, long commitSlot) {}

  /** Records what a replica knew when it issued a write that may reach its disk much later. */
  void onTruncation(NodeId node, long token, long epoch) {
    truncations.put(
        new WriteId(node, token), new Truncation(epoch, commitSlots.getOrDefault(node, 0L)));
  }

  /**
   * Returns true if a replica outside the entry's quorum obeys a leader from before the commit. It
   * cannot know that a later leader has committed the entry, as in figure 8 of the Raft paper.
   */
  private boolean isOverwrittenByEarlierLeader(NodeId node, Entry entry, DurableWrite write) {
    Truncation issued = truncations.get(new WriteId(node, write.token()));
    Configuration members = committedMembers != null ? committedMembers : configurations.get(node);
    long commitEpoch = commitEpochs.get((int) entry.slot() - 1);
    return issued != null
        && issued.commitSlot() < entry.slot()
        && entry.epoch() < issued.epoch()
        && issued.epoch() < commitEpoch
        && commitEpoch != Long.MAX_VALUE
        && members != null
        && members.quorumHolds(voter -> !voter.equals(nameOf(node)) && holds(voter, entry));
  }

  /** Checks that a durable write discards no committed entry. */
  public void onDurable(NodeId node, DurableWrite write, List<Entry> discarded) {
    world.trace(
        TraceKind.PERSIST, node.value(), TraceLine.lazy(() -> describe(write)), write.token());
    LogBase base = write.base();
    boolean conflict = false;
    for (Entry entry : discarded) {
      if (base != null && entry.slot() <= base.slot()) {
        continue; // The entry is not lost, because the same write replaces it with a snapshot.
      }
      conflict = true;
      Entry known = entry(entry.slot());
      if (known != null
          && known.hash().equals(entry.hash())
          && !isOverwrittenByEarlierLeader(node, entry, write)) {
        world.fail(Violation.Kind.NOT_DURABLE, node + " discards the committed " + entry);
      }
    }
    if (!write.repair().isEmpty()) {
      world.coverage().hit("log.repaired");
    }
    if (conflict) {
      world.coverage().hit("log.conflict truncated");
    }
    if (base != null) {
      world.coverage().hit("log.base moved");
    }
  }

  /** Stops comparing the bytes of snapshots, for runs in which replicas have different code. */
  public void allowDifferentSnapshots() {
    comparesSnapshots = false;
  }

  /** Checks that a snapshot, taken or received, matches a prefix of the committed log. */
  void onSnapshot(NodeId node, SnapshotRef snapshot) {
    // Check against the next backend's log, because a snapshot must not include entries that the
    // old backend committed after the seal.
    if (successor != null) {
      successor.oracle.onSnapshot(node, snapshot);
      return;
    }
    ChainHash hash = snapshot.hash();
    Entry known = entry(snapshot.slot());
    if (partial && (known == null || known.epoch() != snapshot.epoch())) {
      return; // The snapshot may come from the previous or the next log.
    }
    if (known == null || !known.hash().equals(hash)) {
      world.fail(node + " has " + snapshot + ", which does not match the committed log");
    }
    SnapshotRef other = snapshots.putIfAbsent(snapshot.slot(), snapshot);
    if (comparesSnapshots && other != null && !Arrays.equals(other.sha256(), snapshot.sha256())) {
      world.fail(
          "states differ after slot "
              + snapshot.slot()
              + ": "
              + node
              + " has a snapshot that does not match an earlier snapshot of the same slot");
    }
  }

  /**
   * Checks the digest of a state machine that has reached {@code index}, either by applying a
   * command or by restoring a snapshot.
   */
  public void onState(NodeId node, long index, long digest) {
    if (index > committedIndex) {
      world.fail(
          node
              + " applied command "
              + index
              + ", but only "
              + committedIndex
              + " commands are committed");
    }
    Long known = digests.putIfAbsent(index, digest);
    if (known != null && known != digest) {
      world.fail("states differ after command " + index + ": " + node + " has a different digest");
    }
  }

  /** Checks that replicas have the same timers and effects after applying a slot. */
  public void onOutbox(NodeId node, long slot, Outbox outbox) {
    if (slot % OUTBOX_EVERY_SLOTS != 0) {
      return;
    }
    FrozenOutbox content = outbox.freeze();
    long digest = 0;
    for (int i = 0; content != null && i < content.count(); i++) {
      digest = digest * 0x9e3779b97f4a7c15L + Arrays.hashCode(content.record(i));
    }
    Long known = outboxes.putIfAbsent(slot, digest);
    if (known != null && known != digest) {
      world.fail(
          "timers or effects differ after slot "
              + slot
              + ": "
              + node
              + " does not match the other replicas");
    }
  }

  private SimDisk disk(NodeId node) {
    SimDisk disk = disks.get(node);
    if (disk == null) {
      throw new IllegalStateException("no disk for node " + node);
    }
    return disk;
  }

  private @Nullable String describeHardState(byte[] hardState) {
    return describers.isEmpty() ? null : describers.getFirst().describe(hardState);
  }

  private String describe(DurableWrite write) {
    List<String> parts = new ArrayList<>();
    byte[] hardState = write.hardState();
    if (hardState != null) {
      parts.add(Objects.requireNonNullElse(describeHardState(hardState), "hard state"));
    }
    if (!write.repair().isEmpty()) {
      int more = write.repair().size() - 1;
      parts.add("repair " + write.repair().getFirst().slot() + " and " + more + " more");
    }
    if (write.truncateFrom() > 0) {
      parts.add("truncate from " + write.truncateFrom());
    }
    if (write.base() != null) {
      parts.add("base " + write.base().slot());
    }
    if (!write.append().isEmpty()) {
      long first = write.append().getFirst().slot();
      parts.add("append " + first + ".." + write.append().getLast().slot());
    }
    return write.isNote()
        ? "commit marker (not synced): committed through " + write.committed()
        : String.join("; ", parts);
  }
}
