// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records the outputs of a protocol core in order, for tests to inspect. Not thread-safe. */
public final class RecordingProtocolOutput implements Effects {
  /** A request to read entries from the log store. */
  public record LoadRequest(long loadId, long from, long through, int bytesMax) {}

  /** A request to the object store. */
  public record StoreRequest(long id, ObjectRequest request, long timeoutNanos) {}

  /** A request to read a snapshot chunk for a peer. */
  public record ChunkRead(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {}

  /** A request to store a snapshot chunk received from a peer. */
  public record ChunkWrite(SnapshotRef snapshot, long offset, byte[] bytes) {}

  /** A notification that the proposals from a slot onward will never commit. */
  public record NotCommitted(long fromSlot, Refusal reason) {}

  /** The messages that were sent. */
  public final List<Outgoing> sent = new ArrayList<>();

  /** The messages that are held until a write is durable. */
  public final List<Outgoing> held = new ArrayList<>();

  /** The requested log writes. */
  public final List<DurableWrite> writes = new ArrayList<>();

  /** The requested log reads. */
  public final List<LoadRequest> loads = new ArrayList<>();

  /** The requests to the object store. */
  public final List<StoreRequest> storeRequests = new ArrayList<>();

  /** The reported commit slots. */
  public final List<Long> commits = new ArrayList<>();

  /** The entries created from proposals. */
  public final List<Entry> proposed = new ArrayList<>();

  /** The reasons for rejected proposals. */
  public final List<Refusal> rejected = new ArrayList<>();

  /** The accepted proposals that will never commit. */
  public final List<NotCommitted> notCommitted = new ArrayList<>();

  /** The slot that each read must observe, by read id. */
  public final Map<Long, Long> readSlots = new LinkedHashMap<>();

  /** The reasons for rejected reads, by read id. */
  public final Map<Long, Refusal> rejectedReads = new LinkedHashMap<>();

  /** The reported membership configurations. */
  public final List<Configuration> members = new ArrayList<>();

  /** The reported role changes. */
  public final List<RoleChange> roles = new ArrayList<>();

  /** The snapshot chunks to send. */
  public final List<ChunkRead> chunkReads = new ArrayList<>();

  /** The snapshot chunks to store. */
  public final List<ChunkWrite> chunkWrites = new ArrayList<>();

  /** The snapshots to install. */
  public final List<SnapshotRef> installs = new ArrayList<>();

  /** The result of each admin request, by request id: "done" or the error code. */
  public final Map<Long, String> adminResults = new LinkedHashMap<>();

  /** The reasons for which the replica halted. */
  public final List<String> halts = new ArrayList<>();

  /**
   * The subset of {@link #halts} after which the replica was excluded from the quorum but kept
   * running.
   */
  public final List<String> exclusions = new ArrayList<>();

  /** The emitted trace events. */
  public final List<Trace> traces = new ArrayList<>();

  private final boolean logInStore;
  private long lastToken;

  private RecordingProtocolOutput(boolean logInStore) {
    this.logInStore = logInStore;
  }

  /**
   * Returns a recorder for a disk-based protocol. It fails the test on any object store request.
   */
  public static RecordingProtocolOutput logOnDisk() {
    return new RecordingProtocolOutput(false);
  }

  /**
   * Returns a recorder for a protocol whose log is in an object store. It fails the test on any log
   * read from disk.
   */
  public static RecordingProtocolOutput logInStore() {
    return new RecordingProtocolOutput(true);
  }

  /** Returns the token of the last requested write. */
  public long lastToken() {
    return lastToken;
  }

  @Override
  public void send(Outgoing message) {
    sent.add(message);
  }

  @Override
  public void persist(DurableWrite write, List<Outgoing> releases) {
    writes.add(write);
    held.addAll(releases);
    lastToken = write.token();
  }

  @Override
  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    checkAllowed(!logInStore, "load");
    loads.add(new LoadRequest(loadId, fromSlot, throughSlot, bytesMax));
  }

  @Override
  public void commit(long slot) {
    commits.add(slot);
  }

  @Override
  public void proposed(Proposal proposal, Entry entry) {
    proposed.add(entry);
  }

  @Override
  public void notCommitted(long fromSlot, Refusal reason) {
    checkAllowed(logInStore, "notCommitted");
    notCommitted.add(new NotCommitted(fromSlot, reason));
  }

  @Override
  public void object(long requestId, ObjectRequest request, long timeoutNanos) {
    checkAllowed(logInStore, "object");
    storeRequests.add(new StoreRequest(requestId, request, timeoutNanos));
  }

  @Override
  public void reject(Proposal proposal, Refusal reason) {
    rejected.add(reason);
  }

  @Override
  public void answer(long readId, long slot) {
    readSlots.put(readId, slot);
  }

  @Override
  public void rejectRead(long readId, Refusal reason) {
    rejectedReads.put(readId, reason);
  }

  @Override
  public void role(RoleChange change) {
    roles.add(change);
  }

  @Override
  public void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    chunkReads.add(new ChunkRead(to, snapshot, offset, bytesMax));
  }

  @Override
  public void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes) {
    chunkWrites.add(new ChunkWrite(snapshot, offset, bytes));
  }

  @Override
  public void install(SnapshotRef snapshot) {
    installs.add(snapshot);
  }

  @Override
  public void adminDone(long requestId, @Nullable Refusal reason) {
    adminResults.put(requestId, reason == null ? "done" : reason.code().name());
  }

  @Override
  public void halt(String reason) {
    halts.add(reason);
  }

  @Override
  public void standAside(String reason) {
    exclusions.add(reason);
    halt(reason);
  }

  @Override
  public void trace(Trace trace) {
    traces.add(trace);
  }

  private static void checkAllowed(boolean allowed, String effect) {
    if (!allowed) {
      throw new AssertionError("unexpected output for this kind of protocol: " + effect);
    }
  }

  @Override
  public void members(Configuration inForce) {
    members.add(inForce);
  }
}
