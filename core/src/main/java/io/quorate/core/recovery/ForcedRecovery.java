// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.apply.SealedLogRewriter;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Exclusion;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.session.GroupMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts the log of the last surviving replica into the log of a single-member group. The whole
 * log is committed, and indexes and epochs continue above a {@linkplain RecoveryStartPosition
 * floor} derived from the current time.
 *
 * <p>The entries after the last known commit are kept, because they may have been acknowledged.
 * However, the lost majority may also have replaced them and given their indexes to other commands.
 * The recovery therefore closes the sessions that these entries open or use. Otherwise two clients
 * could have the same session id, or a retry could be answered with an index that was already
 * reported to another client. The rows that hold group ids are not sessions, and stay.
 */
public final class ForcedRecovery {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final LogStore log;
  private final Membership membership;
  private final @Nullable LogBase newBase;
  private final long truncateFrom;
  private final LogHead head;
  private final long logEpoch;
  private final long commitSlot;
  private final NavigableMap<Long, Long> entryEpochs;
  private final long floor;
  private final List<Entry> entries = new ArrayList<>();
  private final Backend.Alone alone;
  private boolean completesSwitch;

  private ForcedRecovery(
      Backend backend,
      NodeId self,
      Membership membership,
      LogStore log,
      DurableState recovered,
      long nowSecond,
      Predicate<LogSeal> cancelSwitch)
      throws Backend.CannotRecover {
    this.log = log;
    this.membership = membership;
    SnapshotRef replacement = recovered.supersedingSnapshot();
    newBase = replacement == null ? null : replacement.base();
    if (replacement == null) {
      entries.addAll(withoutSeal(recovered, cancelSwitch));
      truncateFrom = entries.isEmpty() ? 0 : entries.getFirst().slot();
      head = entries.isEmpty() ? recovered.head() : LogHead.of(entries.getLast());
    } else {
      truncateFrom =
          recovered.head().slot() > recovered.base().slot() ? recovered.base().slot() + 1 : 0;
      head = LogHead.behind(replacement.base(), replacement);
    }
    logEpoch = backend.logEpoch(endingAt(recovered, head));
    SnapshotRef snapshot = recovered.snapshot();
    commitSlot = Math.max(recovered.committed(), snapshot == null ? 0 : snapshot.slot());
    entryEpochs =
        epochsFrom(
            commitSlot,
            replacement == null ? recovered.epochs() : new EpochRuns(replacement.base()));
    floor =
        RecoveryStartPosition.floor(
            nowSecond,
            head.timeFloorNanos() / NANOS_PER_SECOND,
            head.epoch(),
            head.nextIndex() - 1);
    LogHead end =
        new LogHead(head.slot(), head.epoch(), head.hash(), floor + 1, head.timeFloorNanos());
    SortedSet<Long> sessions = uncertainSessions(log, commitSlot, head.slot());
    if (!sessions.isEmpty()) {
      entries.add(closeSessionsEntry(sessions, end));
      end = LogHead.of(entries.getLast());
    }
    alone = backend.alone(self, endingAt(recovered, end), floor);
    entries.add(alone.configuration());
  }

  /**
   * Plans the recovery by reading the surviving replica's files. The stores clean up after a crash,
   * as at every start, but the plan writes nothing.
   *
   * @param log the log store, on which {@code recover} must not have been called yet
   * @param nowSecond see {@link RecoveryStartPosition#floor}
   * @param cancelSwitch decides whether to cancel a backend switch whose seal is in the log. If it
   *     is not cancelled, the replica completes the switch with the former members
   * @throws Backend.CannotRecover if this replica cannot continue alone, or does not need to
   */
  public static ForcedRecovery plan(
      Backend backend,
      NodeId self,
      Membership membership,
      LogStore log,
      SnapshotStore snapshots,
      long nowSecond,
      Predicate<LogSeal> cancelSwitch)
      throws Backend.CannotRecover {
    Exclusion exclusion = membership.exclusion();
    // The directory of a voter may have been replaced during a switch, and still have the state.
    if (exclusion != null || !(membership.isMember() || membership.configuration().isVoter(self))) {
      throw new Backend.CannotRecover(
          self
              + " is excluded from its group"
              + (exclusion == null ? "" : ": " + exclusion.message())
              + ". Choose another surviving replica, or restore a backup"
              + (membership.isMember()
                  ? ". If this is the best copy, run 'quorate recover --readmit' first"
                  : ""));
    }
    List<SnapshotRef> saved = snapshots.list();
    DurableState recovered = log.recover(saved.isEmpty() ? null : saved.getLast(), 1);
    if (isOnlyVoter(self, membership, recovered)
        && !membership.isOtherHolderOnlyVoter(
            membership.configuration(), recovered.head().slot())) {
      throw new Backend.CannotRecover(
          self + " is already the only member. Start it with 'quorate serve'");
    }
    if (!recovered.faulty().isEmpty()
        || !recovered.headCertain()
        || recovered.committed() > recovered.head().slot()) {
      throw new Backend.CannotRecover(
          "the log of "
              + self
              + " is damaged, and no peer is left to repair it. Choose another surviving"
              + " replica, or restore a backup");
    }
    if (recovered.base().slot() > (saved.isEmpty() ? 0 : saved.getLast().slot())) {
      throw new Backend.CannotRecover(
          "the snapshot that precedes the log of "
              + self
              + " is damaged or missing, and no peer is left to replace it. Choose another"
              + " surviving replica, or restore a backup");
    }
    return new ForcedRecovery(backend, self, membership, log, recovered, nowSecond, cancelSwitch);
  }

  /**
   * Returns true if this replica is already the only voter. Both the members file and the log must
   * be checked. The file is ahead of the log after an interrupted recovery, and behind the log
   * while a second voter is being added.
   */
  private static boolean isOnlyVoter(NodeId self, Membership membership, DurableState recovered) {
    List<NodeId> only = List.of(self);
    return membership.configuration().voters().equals(only)
        && membership.configurationSlot() <= recovered.head().slot()
        && (recovered.configurations().isEmpty()
            || Configuration.decode(recovered.configurations().getLast().body())
                .voters()
                .equals(only));
  }

  /** Returns the entries that replace the end of a sealed log, or an empty list to keep the log. */
  private List<Entry> withoutSeal(DurableState recovered, Predicate<LogSeal> cancelSwitch) {
    var remover = new SealedLogRewriter(log, recovered);
    LogSeal seal = remover.seal();
    completesSwitch = seal != null && !cancelSwitch.test(seal);
    return seal != null && !completesSwitch ? remover.replacements() : List.of();
  }

  private static NavigableMap<Long, Long> epochsFrom(long firstSlot, EpochRuns log) {
    NavigableMap<Long, Long> runs = new TreeMap<>();
    for (long slot = firstSlot; log.has(slot); slot++) {
      if (slot == firstSlot || log.epochAt(slot) != log.epochAt(slot - 1)) {
        runs.put(slot, log.epochAt(slot));
      }
    }
    return Collections.unmodifiableNavigableMap(runs);
  }

  private static SortedSet<Long> uncertainSessions(LogStore log, long commitSlot, long lastSlot) {
    SortedSet<Long> sessions = new TreeSet<>();
    log.forEach(
        commitSlot + 1,
        lastSlot,
        entry -> {
          for (LoggedCommand command : LoggedCommand.allIn(entry)) {
            byte[] payload = command.payload();
            if (command.kind() == CommandKind.OPEN_SESSION
                && !GroupMetadata.isGroupIdProposal(payload, 0, payload.length)) {
              sessions.add(command.index());
            } else if (command.kind() == CommandKind.SESSION) {
              sessions.add(command.session());
            }
          }
        });
    return sessions;
  }

  private static Entry closeSessionsEntry(SortedSet<Long> sessions, LogHead after) {
    Slab.Writer slab = new Slab.Writer(sessions.size() * Slab.RECORD_HEADER_BYTES);
    for (long session : sessions) {
      slab.append(CommandKind.CLOSE_SESSION, session, 0, 0, new byte[0], 0, 0);
    }
    return Entry.seal(
        slab.frame(),
        EntryKind.COMMANDS,
        after.slot() + 1,
        after.epoch(),
        after.nextIndex(),
        slab.count(),
        after.timeFloorNanos(),
        after.hash());
  }

  private static DurableState endingAt(DurableState recovered, LogHead end) {
    return new DurableState(
        recovered.hardState(),
        recovered.base(),
        end,
        recovered.epochs(),
        List.of(),
        recovered.faulty(),
        recovered.configurations(),
        recovered.snapshot(),
        recovered.memory(),
        recovered.committed());
  }

  /** Returns the end of the surviving replica's log before the recovery. */
  public LogHead head() {
    return head;
  }

  /** Returns the {@linkplain Backend#logEpoch epoch of the log} before the recovery. */
  public long logEpoch() {
    return logEpoch;
  }

  /** Returns the last slot that the replica's files record as committed. */
  public long commitSlot() {
    return commitSlot;
  }

  /**
   * Returns the epochs of the entries from the commit slot on, each by the first slot that has it.
   * Two logs with the same epoch at a slot are identical up to that slot.
   */
  public NavigableMap<Long, Long> entryEpochs() {
    return entryEpochs;
  }

  /** Returns the lower bound for the indexes and epochs that the recovered group will use. */
  public long floor() {
    return floor;
  }

  /**
   * Makes the surviving replica the only member of its group. An interrupted recovery can safely be
   * planned and executed again.
   *
   * @param random a random number that is not 0, from which the group gets its new id
   */
  public void execute(long random) {
    Entry configuration = alone.configuration();
    // Update the members file before the log. If the process crashes between the two writes, the
    // replica cannot reach a majority, which is safe.
    DirectoryTools.forceSingleMember(membership, configuration, random, !completesSwitch);
    log.write(
        List.of(
            new DurableWrite(
                head.slot() + 1,
                alone.hardState(),
                List.of(),
                truncateFrom,
                newBase,
                List.copyOf(entries),
                configuration.slot())));
  }
}
