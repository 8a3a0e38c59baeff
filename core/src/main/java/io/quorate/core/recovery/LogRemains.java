// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.apply.BackupSnapshotConverter;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.snapshot.SnapshotInput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The remains of a damaged shared log in the bucket, the data directories and the backups. */
public final class LogRemains {
  /** Read-only access to a shared log that may be damaged. All methods block. */
  public interface Reader extends AutoCloseable {
    /** Returns the addresses of the registered members. An address is empty if it is unknown. */
    Map<NodeId, String> members() throws IOException;

    /** Adds everything that is left of the log. */
    void scan(LogRemains remains) throws IOException;

    /** Interprets the hard state and the commit slot of a data directory. */
    Commit commitOf(String name, byte[] hardState, long slot);

    /** Reads scanned entries again, in the given order. */
    void read(List<Link> links, Consumer<Entry> entries) throws IOException;

    @Override
    void close();
  }

  /** A shared log that can be rebuilt. */
  public interface Provider {
    Reader openRemains(GroupId group) throws IOException;
  }

  /** The content of a snapshot, which can be read more than once. */
  public interface Content {
    InputStream open() throws IOException;
  }

  /** The end of an entry or a snapshot. */
  public record Position(long slot, long epoch, ChainHash hash, long index, long timeNanos) {
    static final Position START = new Position(0, 0, ChainHash.ROOT, 0, 0);

    public static Position of(SnapshotRef snapshot) {
      return new Position(
          snapshot.slot(),
          snapshot.epoch(),
          snapshot.hash(),
          snapshot.lastIndex(),
          snapshot.timeFloorNanos());
    }
  }

  /** An intact entry without its commands, and the group id that it proposes, if any. */
  public record Link(Position end, ChainHash parent, long indexBefore, GroupIdentity proposedId) {}

  /** The last slot that a replica committed, in the given epoch or an earlier one. */
  public record Commit(String name, UUID logId, long epoch, long slot) {}

  /** An intact snapshot, or the empty state if {@code content} is null. */
  record Base(String name, Position end, GroupHistory history, @Nullable Content content) {}

  /** Evidence that the log reached a slot, in the given epoch or an earlier one. */
  record Witness(String name, long epoch, long slot, GroupHistory history) {}

  final List<Base> bases = new ArrayList<>();
  final List<Link> links = new ArrayList<>();
  final List<Witness> witnesses = new ArrayList<>();
  final List<Commit> commits = new ArrayList<>();
  final List<String> problems = new ArrayList<>();
  final Set<UUID> logIds = new HashSet<>();

  /** The lowest known slot of each epoch. Earlier epochs have ended before it. */
  final NavigableMap<Long, Long> firstSlots = new TreeMap<>();

  /** The highest slot of each epoch that its entries prove to be committed. */
  final Map<Long, Long> committedSlots = new TreeMap<>();

  /** Adds a snapshot and returns its history, or throws if it is damaged. */
  public GroupHistory addSnapshot(String name, Content content) throws IOException {
    try (InputStream in = content.open()) {
      SnapshotInput snapshot = new SnapshotInput(in);
      GroupHistory history = BackupSnapshotConverter.verify(snapshot);
      bases.add(new Base(name, Position.of(snapshot.header().draft("")), history, content));
      return history;
    }
  }

  /** Adds an intact entry, which was written after {@code committedSlot} was committed. */
  public void addEntry(Entry entry, long committedSlot) {
    var end =
        new Position(
            entry.slot(), entry.epoch(), entry.hash(), entry.lastIndex(), entry.timeNanos());
    GroupIdentity id = GroupMetadata.proposedIds(entry).findFirst().orElse(GroupIdentity.UNKNOWN);
    links.add(new Link(end, entry.parentHash(), entry.firstIndex() - 1, id));
    addEpoch(entry.epoch(), entry.slot());
    committedSlots.merge(entry.epoch(), committedSlot, Math::max);
  }

  /** Records that an epoch began at or before a slot. */
  public void addEpoch(long epoch, long slot) {
    firstSlots.merge(epoch, slot, Math::min);
  }

  /** Records that an object in the bucket shows that the log reached a slot. */
  public void addWitness(String name, long epoch, long slot) {
    witnesses.add(new Witness(name, epoch, slot, GroupHistory.UNKNOWN));
  }

  /** Records the last slot that a replica committed. */
  public void addReplica(String name, long slot, GroupHistory history) {
    witnesses.add(new Witness(name, Long.MAX_VALUE, slot, history));
  }

  /** Records a commit, which reveals whether its epoch was ended too early. */
  public void addCommit(Commit commit) {
    commits.add(commit);
  }

  /** Records the log id of an object in the bucket. */
  public void addLogId(UUID id) {
    logIds.add(id);
  }

  /** Records why an object or a file cannot be used. */
  public void addProblem(String problem) {
    problems.add(problem);
  }
}
