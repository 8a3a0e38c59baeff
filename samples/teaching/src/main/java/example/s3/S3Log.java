// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.s3;

import example.host.Environment;
import example.host.MemoryLog;
import example.host.Protocol;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.Codec;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Absent;
import io.quorate.core.protocol.ObjectResult.Found;
import io.quorate.core.protocol.ObjectResult.Stored;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A log in a bucket. Conditional writes replace the quorum, so servers need no messages or disks.
 *
 * <ul>
 *   <li>{@code leader} is replaced only if its ETag is unchanged, so each epoch has one leader.
 *   <li>{@code log/SLOT} is created only if it is absent, so each slot has one entry.
 * </ul>
 */
final class S3Log implements Protocol {
  static final int POLL_MILLIS = 200;
  static final int SILENT_POLLS_MAX = 10;
  static final int READS_MAX = 16;
  private static final Codec<LeaderObject> LEADER_OBJECT = Codec.of(LeaderObject.class);

  /** The heartbeat changes the ETag, and the commit slot shows followers how far to read ahead. */
  record LeaderObject(long epoch, NodeId leader, long heartbeat, long commitSlot) {}

  // ---- State ----

  private final Environment host;
  private final String prefix;

  // All persistent state is in the bucket. This log is a copy, plus a leader's unwritten entries.
  private final MemoryLog log;
  private long epoch;

  // Volatile state.
  private Role role = Role.FOLLOWER;
  private @Nullable NodeId leader;
  private long commitSlot;

  // The results of the last reads of the leader object.
  private String lastEtag = "";
  private int silentPolls;
  private long announcedSlot;

  // The slots with a request in flight, and the entries that arrived before their predecessors.
  private final Set<Long> inFlight = new TreeSet<>();
  private final Map<Long, Entry> arrived = new TreeMap<>();

  S3Log(Environment host, MemoryLog log, String prefix) {
    this.host = host;
    this.log = log;
    this.prefix = prefix;
  }

  @Override
  public Status status() {
    return new Status(role, epoch, leader, commitSlot);
  }

  // ---- Start and timer ----

  /** Starts as a follower, even if this server was the leader, and reads the log from slot 1. */
  @Override
  public void onStart(byte @Nullable [] unused) {
    onTimeout();
  }

  /** Polls the leader object and the log. This also retries whatever has failed. */
  @Override
  public void onTimeout() {
    host.request(new ObjectRequest.Get(leaderKey(), null), this::onLeaderRead);
    advanceLog();
  }

  @Override
  public void onMessage(NodeId from, ProtocolMessage message) {}

  // ---- Leader change ----

  /** Writes a heartbeat if this server owns the epoch, and takes over if the leader is silent. */
  private void onLeaderRead(ObjectResult result) {
    if (result instanceof Absent) {
      byte[] first = LEADER_OBJECT.encode(new LeaderObject(epoch + 1, host.self(), 0, 0));
      writeLeader(epoch + 1, new ObjectRequest.Create(leaderKey(), first));
      return;
    }
    if (result instanceof Found(byte[] bytes, String etag)) {
      LeaderObject current = LEADER_OBJECT.decode(bytes);
      observeEpoch(current.epoch());
      if (current.epoch() == epoch && !current.leader().equals(host.self())) {
        leader = current.leader();
      }
      silentPolls = etag.equals(lastEtag) ? silentPolls + 1 : 0;
      lastEtag = etag;
      announcedSlot = Math.max(commitSlot, current.commitSlot());
      if (role != Role.FOLLOWER) {
        replaceLeader(epoch, current.heartbeat() + 1, etag);
        return;
      }
      if (silentPolls >= SILENT_POLLS_MAX) {
        replaceLeader(epoch + 1, 0, etag);
        return;
      }
    }
    host.setTimer(POLL_MILLIS);
  }

  /** Timeouts need not be random: of all servers that have read this ETag, only one succeeds. */
  private void replaceLeader(long claimed, long heartbeat, String etag) {
    LeaderObject next = new LeaderObject(claimed, host.self(), heartbeat, announcedSlot);
    byte[] bytes = LEADER_OBJECT.encode(next);
    writeLeader(claimed, new ObjectRequest.Replace(leaderKey(), bytes, etag));
  }

  /** An unclear claim counts as lost. If it has won, it expires like any silent leader. */
  private void writeLeader(long claimed, ObjectRequest request) {
    host.request(
        request,
        result -> {
          if (result instanceof Stored && claimed > epoch) {
            observeEpoch(claimed);
            role = Role.CANDIDATE;
            advanceLog();
          }
          host.setTimer(POLL_MILLIS);
        });
  }

  /**
   * Leads once the whole log is read. The host then appends an empty entry, which fences the old
   * leader: it takes the slot that the old leader must write next, or loses it and steps down.
   */
  private void onEndOfLog() {
    if (role == Role.CANDIDATE) {
      role = Role.LEADER;
      leader = host.self();
    }
  }

  private void observeEpoch(long seen) {
    if (seen > epoch) {
      epoch = seen;
      stepDown();
    }
  }

  private void stepDown() {
    role = Role.FOLLOWER;
    leader = null;
    log.truncateFrom(commitSlot + 1);
  }

  private String leaderKey() {
    return prefix + "leader";
  }

  // ---- Replication ----

  @Override
  public void onNewEntry() {
    advanceLog();
  }

  /** A leader writes one slot at a time, so the log has no gaps. Other servers read the log. */
  private void advanceLog() {
    if (role == Role.LEADER) {
      if (commitSlot < log.lastSlot()) {
        write(log.entryAt(commitSlot + 1));
      }
      return;
    }
    long last = Math.min(commitSlot + READS_MAX, Math.max(commitSlot, announcedSlot) + 1);
    for (long slot = commitSlot + 1; slot <= last; slot++) {
      read(slot);
    }
  }

  private void write(Entry entry) {
    if (!inFlight.add(entry.slot())) {
      return;
    }
    ObjectRequest request = new ObjectRequest.Create(entryKey(entry.slot()), entry.frame());
    host.request(
        request,
        result -> {
          inFlight.remove(entry.slot());
          if (result instanceof Stored) {
            onStored(entry);
          } else {
            // Only a read shows who won the slot. Even a 412 may be due to our own earlier attempt.
            read(entry.slot());
          }
        });
  }

  private void read(long slot) {
    if (arrived.containsKey(slot) || !inFlight.add(slot)) {
      return;
    }
    host.request(
        new ObjectRequest.Get(entryKey(slot), null),
        result -> {
          inFlight.remove(slot);
          if (result instanceof Found found) {
            onStored(decode(found.bytes()));
          } else if (result instanceof Absent && slot == commitSlot + 1) {
            onEndOfLog();
          }
        });
  }

  private String entryKey(long slot) {
    return prefix + "log/" + slot;
  }

  private static Entry decode(byte[] bytes) {
    try {
      Entry entry = Entry.decode(bytes);
      entry.verifyBody();
      return entry;
    } catch (CorruptEntry e) {
      throw new IllegalStateException("the bucket has a damaged entry", e);
    }
  }

  // ---- Commit ----

  /** An entry is committed as soon as it is in the bucket, no matter which leader wrote it. */
  private void onStored(Entry entry) {
    arrived.put(entry.slot(), entry);
    for (Entry next; (next = arrived.remove(commitSlot + 1)) != null; ) {
      commit(next);
    }
    advanceLog();
  }

  private void commit(Entry entry) {
    observeEpoch(entry.epoch());
    if (!log.contains(entry)) {
      // A leader's unwritten entries cannot follow the entry of another leader.
      if (role == Role.LEADER) {
        stepDown();
      }
      log.append(entry);
    }
    commitSlot = entry.slot();
  }
}
