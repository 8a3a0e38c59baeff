// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.recovery.LogRemains.Base;
import io.quorate.core.recovery.LogRemains.Link;
import io.quorate.core.recovery.LogRemains.Position;
import io.quorate.core.recovery.LogRemains.Witness;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.verify.ResultHashCheckpoint;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Chooses the source that reaches the highest command index, and describes what it lacks. A source
 * is a snapshot or the empty state, followed by the entries that continue its hash chain. An orphan
 * never continues a chain, because a seal took the place of its parent.
 */
public final class RebuildPlan {
  private record Source(Base base, List<Link> links, GroupHistory history) {
    Position end() {
      return links.isEmpty() ? base.end() : links.getLast().end();
    }

    String describe() {
      return base.name()
          + (base.content() == null ? "" : " (slot " + base.end().slot() + ")")
          + (links.isEmpty()
              ? ""
              : ", then " + slots(base.end().slot() + 1, end().slot()) + " from the bucket")
          + ": up to command "
          + end().index()
          + (history.id().isKnown() ? " of group id " + history.id() : "");
    }
  }

  private final LogRemains remains;
  private final Source best;
  private final List<Source> sources = new ArrayList<>();

  /** The chosen chain by slot, as far back as the bucket has its entries without a gap. */
  private final NavigableMap<Long, ChainHash> chain = new TreeMap<>();

  /** An upper bound for the epochs before {@link #chain}. */
  private long earliestEpoch;

  /**
   * Chooses the source.
   *
   * @param wanted the group to rebuild, or unknown if all sources must belong to one group
   * @throws Backend.CannotRecover if there is no source, or the group is ambiguous
   */
  public RebuildPlan(LogRemains remains, GroupIdentity wanted) throws Backend.CannotRecover {
    this.remains = remains;
    Map<ChainHash, Link> byHash = new HashMap<>();
    Map<ChainHash, Link> byParent = new HashMap<>();
    for (Link link : remains.links) {
      byHash.put(link.end().hash(), link);
      byParent.merge(link.parent(), link, (a, b) -> a.end().epoch() > b.end().epoch() ? a : b);
    }
    remains.bases.forEach(base -> follow(base, byParent));
    follow(new Base("the empty state", Position.START, GroupHistory.UNKNOWN, null), byParent);
    best =
        sources.stream()
            .filter(source -> !wanted.isKnown() || wanted.equals(source.history.id()))
            .max(
                Comparator.comparingLong((Source source) -> source.end().index())
                    .thenComparingLong(source -> source.end().slot())
                    .thenComparingLong(source -> source.base.end().slot()))
            .orElseThrow(() ->
                new Backend.CannotRecover(
                    "found neither an intact snapshot nor the beginning of the log"
                        + (wanted.isKnown() ? " for group id " + wanted : "")
                        + ". Check the bucket and quorate.s3.prefix, or pass a copy of a data"
                        + " directory with --directory, or a backup with --backup"));
    if (!wanted.isKnown()) {
      for (Source source : sources) {
        requireRelated(
            source.base.content() == null ? "the bucket" : source.base.name(), source.history);
      }
      for (Witness witness : remains.witnesses) {
        requireRelated(witness.name(), witness.history());
      }
    }
    chain.put(end().slot(), end().hash());
    earliestEpoch = end().epoch();
    for (Link link = byHash.get(end().hash()); link != null; link = byHash.get(link.parent())) {
      chain.put(link.end().slot() - 1, link.parent());
      earliestEpoch = link.end().epoch();
    }
  }

  private void follow(Base base, Map<ChainHash, Link> byParent) {
    List<Link> links = new ArrayList<>();
    GroupHistory history = base.history();
    for (Link link = byParent.get(base.end().hash());
        link != null;
        link = byParent.get(link.end().hash())) {
      if (links.isEmpty() && link.indexBefore() != base.end().index()) {
        // The log was restored from this snapshot, which kept the hash but began a new history.
        history = history.child(GroupIdentity.UNKNOWN);
      }
      links.add(link);
      if (!history.id().isKnown()) {
        history = new GroupHistory(link.proposedId(), history.ancestors());
      }
    }
    Source source = new Source(base, links, history);
    if (source.end().index() > 0) {
      sources.add(source);
    }
  }

  private void requireRelated(String name, GroupHistory history) throws Backend.CannotRecover {
    if (history.relationTo(best.history) == GroupHistory.Relation.UNRELATED) {
      throw new Backend.CannotRecover(
          name
              + " has group id "
              + history.id()
              + ", but the best source belongs to another group ("
              + best.describe()
              + "). Pass --group-id to choose the group");
    }
  }

  /** Returns the end of the rebuilt state. */
  public Position end() {
    return best.end();
  }

  /** Returns true if the state machine must apply entries, because no snapshot is recent enough. */
  public boolean needsReplay() {
    return end().index() > best.base.end().index();
  }

  /** Returns the floor of a restore between the chosen snapshot and its entries, or 0 if none. */
  public long earlierRestoreFloor() {
    long index = best.links.isEmpty() ? 0 : best.links.getFirst().indexBefore();
    return index == best.base.end().index() ? 0 : index;
  }

  /** Describes the chosen source. */
  public String source() {
    return best.describe();
  }

  /** Describes the sources that were not chosen. */
  public List<String> otherSources() {
    return sources.stream().filter(source -> !source.equals(best)).map(Source::describe).toList();
  }

  /** Describes the objects and files that cannot be used, and what cannot be verified. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(remains.problems);
    if (chain.size() == 1) {
      warnings.add(
          "no entry in the bucket confirms that " + best.base.name() + " belongs to this log");
    }
    return warnings;
  }

  /** Describes every known part of the log that the rebuilt state lacks. */
  public List<String> losses() {
    List<String> losses = new ArrayList<>();
    long reported = describeLostEntries(losses);
    Witness furthest =
        remains.witnesses.stream()
            .filter(witness -> witness.epoch() >= end().epoch() && !isReplaced(witness.history()))
            .max(Comparator.comparingLong(Witness::slot))
            .orElse(null);
    if (furthest != null && furthest.slot() > reported) {
      losses.add(
          slots(reported + 1, furthest.slot())
              + ": missing or damaged, known only from "
              + furthest.name());
    }
    for (LogRemains.Commit commit : remains.commits) {
      long epochEnd = endOf(commit.epoch());
      if (remains.logIds.contains(commit.logId())
          && commit.epoch() < end().epoch()
          && commit.slot() >= epochEnd) {
        losses.add(
            slots(epochEnd, commit.slot())
                + ": committed according to "
                + commit.name()
                + ", but replaced in a later epoch");
      }
    }
    for (Source other : sources) {
      Position end = other.base.end();
      if (!isReplaced(other.history) && !contains(end)) {
        losses.add(
            "a conflicting history up to command "
                + end.index()
                + " ("
                + time(end)
                + ") in "
                + other.base.name());
      }
    }
    return losses;
  }

  /** Adds one line for each gap and each run of entries, and returns the last slot described. */
  private long describeLostEntries(List<String> losses) {
    List<Link> lost =
        remains.links.stream()
            .filter(link -> !contains(link.end()) && !isOrphan(link.end()))
            .sorted(
                Comparator.comparingLong((Link link) -> link.end().epoch())
                    .thenComparingLong(link -> link.end().slot()))
            .toList();
    Position reached = end();
    int next = 0;
    while (next < lost.size()) {
      Link first = lost.get(next++);
      Position last = first.end();
      while (next < lost.size() && lost.get(next).parent().equals(last.hash())) {
        last = lost.get(next++).end();
      }
      long firstSlot = first.end().slot();
      long firstIndex = first.indexBefore() + 1;
      if (firstSlot > reached.slot() + 1) {
        losses.add(
            slots(reached.slot() + 1, firstSlot - 1)
                + ", "
                + commands(reached.index() + 1, firstIndex - 1)
                + ": missing or damaged");
      }
      losses.add(
          slots(firstSlot, last.slot())
              + ", "
              + commands(firstIndex, last.index())
              + ", written from "
              + time(first.end())
              + " to "
              + time(last)
              + (firstSlot > end().slot() + 1
                  ? ": intact, but after a gap"
                  : ": a conflicting history in the bucket"));
      reached = last.slot() > reached.slot() ? last : reached;
    }
    return reached.slot();
  }

  private boolean isReplaced(GroupHistory history) {
    return best.history.ancestors().contains(history.id());
  }

  private boolean contains(Position position) {
    if (position.slot() >= chain.firstKey()) {
      return position.hash().equals(chain.get(position.slot()));
    }
    return position.epoch() == earliestEpoch
        || (position.epoch() < earliestEpoch && position.slot() < endOf(position.epoch()));
  }

  /**
   * Returns true if the entry follows the end of its epoch, and nothing shows that end to be wrong.
   */
  private boolean isOrphan(Position entry) {
    long end = endOf(entry.epoch());
    return entry.slot() > end && remains.committedSlots.getOrDefault(entry.epoch(), 0L) < end;
  }

  private long endOf(long epoch) {
    Map.Entry<Long, Long> next = remains.firstSlots.higherEntry(epoch);
    return next == null ? Long.MAX_VALUE : next.getValue();
  }

  /**
   * Returns the number above which indexes and epochs continue, so that lost ones are not reused.
   */
  public long floor(long nowSecond) {
    return Stream.concat(sources.stream().map(Source::end), remains.links.stream().map(Link::end))
        .mapToLong(at ->
            RecoveryStartPosition.floor(
                nowSecond, time(at).getEpochSecond(), at.epoch(), at.index()))
        .max()
        .orElseThrow();
  }

  /** Returns the consensus time of a position, in whole seconds. */
  public static Instant time(Position position) {
    return Instant.ofEpochSecond(position.timeNanos() / 1_000_000_000);
  }

  private static String slots(long first, long last) {
    return first == last ? "slot " + first : "slots " + first + " to " + last;
  }

  private static String commands(long first, long last) {
    if (first > last) {
      return "no commands";
    }
    return first == last ? "command " + first : "commands " + first + " to " + last;
  }

  /** Opens the chosen snapshot, which is the rebuilt state unless it {@link #needsReplay}. */
  public InputStream openSnapshot() throws IOException {
    return Objects.requireNonNull(best.base.content()).open();
  }

  /**
   * Brings a new applier to the end of the chosen source.
   *
   * @param base the chosen snapshot, converted if there is an {@link #earlierRestoreFloor}
   * @throws FatalApplyException if a command cannot be applied, or has another result than before
   */
  public void replay(
      Applier applier, int machineVersion, LogRemains.Content base, LogRemains.Reader log)
      throws IOException {
    if (best.base.content() != null) {
      long stateBytes = SnapshotInput.measureState(base::open);
      try (InputStream in = base.open()) {
        SnapshotInput snapshot = new SnapshotInput(in, stateBytes);
        SnapshotRef ref = snapshot.header().draft("source");
        applier.startGeneration(LogSeal.generationOf(LogSeal.of(ref)));
        applier.restore(ref, snapshot);
      }
    }
    log.read(
        best.links,
        entry -> {
          if (!applier.seal().isSealed()) {
            applier.apply(entry, null);
            ResultHashCheckpoint logged = applier.loggedResults();
            if (logged != null
                && logged.differenceFrom(applier.history(), machineVersion) != null) {
              throw new FatalApplyException(
                  "the results before slot " + entry.slot() + " differ from those in the log",
                  null);
            }
          }
        });
  }

  /** Returns true if the seal ended the log in the bucket. */
  public boolean isEndedBy(LogSeal seal) {
    return remains.logIds.contains(seal.predecessorLog());
  }
}
