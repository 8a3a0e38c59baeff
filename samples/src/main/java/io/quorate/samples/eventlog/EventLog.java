// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import com.google.protobuf.ByteString;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.samples.eventlog.proto.Bounds;
import io.quorate.samples.eventlog.proto.Command;
import io.quorate.samples.eventlog.proto.Read;
import io.quorate.samples.eventlog.proto.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A state machine that keeps records in RocksDB until they are trimmed. Applications call it
 * through {@link EventLogClient}.
 *
 * <p>Commands run one at a time, so each writes or deletes at most one page of records. The limits
 * are constants, because every replica and every replay must use the same ones.
 */
public final class EventLog
    implements TypedStateMachine<Command, Reply, Read>, RocksStateMachine, AutoCloseable {
  static final int PAGE_RECORDS_MAX = 1_000;
  static final int PAGE_BYTES_MAX = 1 << 20;

  /** Shorter than the key of a record, so the two cannot collide. */
  private static final byte[] BOUNDS_KEY = {0};

  private static final Codec<Bounds> BOUNDS = Codec.of(Bounds::toByteArray, Bounds::parseFrom);

  /** The reasons of a {@link CommandRejected}. */
  public enum Reason {
    /** The request is wrong in any state of the log. */
    INVALID,
    /** The record at the position has been deleted. */
    TRIMMED,
    /** The log has not reached the position. */
    BEYOND_END
  }

  private final RocksState state;

  /** Opens an empty log. The replica then restores the records from its snapshot and its log. */
  public EventLog(Path directory) {
    state = RocksState.open(directory);
  }

  @Override
  public RocksState state() {
    return state;
  }

  @Override
  public Reply applyTyped(Command command, ApplyContext context) {
    Bounds bounds =
        switch (command.getKindCase()) {
          case APPEND -> append(command.getAppend().getRecordsList());
          case TRIM -> trim(command.getTrim().getBefore());
          case KIND_NOT_SET ->
              throw new CommandRejected(Reason.INVALID, "the command is empty. Set append or trim");
        };
    state.put(BOUNDS_KEY, BOUNDS.encode(bounds));
    return Reply.newBuilder().setBounds(bounds).build();
  }

  private Bounds append(List<ByteString> records) {
    // The setting limits.command already bounds the bytes.
    if (records.isEmpty() || records.size() > PAGE_RECORDS_MAX) {
      throw new CommandRejected(
          Reason.INVALID,
          "an append must have 1 to " + PAGE_RECORDS_MAX + " records, was " + records.size());
    }
    Bounds bounds = bounds();
    long end = bounds.getEnd();
    for (ByteString record : records) {
      state.put(key(end++), record.toByteArray());
    }
    return bounds.toBuilder().setEnd(end).build();
  }

  private Bounds trim(long before) {
    Bounds bounds = bounds();
    checkPosition(before, bounds);
    long start = bounds.getStart();
    // A deletion reads the old value to update the digest, so the bytes need a limit too.
    int count = page(start, before).size();
    for (int i = 0; i < count; i++) {
      state.delete(key(start + i));
    }
    return bounds.toBuilder().setStart(start + count).build();
  }

  @Override
  public Reply queryTyped(Read read) {
    Bounds bounds = bounds();
    long from = read.hasFrom() ? read.getFrom() : bounds.getStart();
    checkPosition(from, bounds);
    if (from < bounds.getStart()) {
      throw new CommandRejected(
          Reason.TRIMMED,
          "position " + from + " has been trimmed. The log starts at " + bounds.getStart());
    }
    return Reply.newBuilder().setBounds(bounds).addAllRecords(page(from, bounds.getEnd())).build();
  }

  /** Runs reads on another thread, so that a reader that waits for the disk delays no append. */
  @Override
  public QueryView queryView(byte[] query) {
    return state.view(context -> query(query, context));
  }

  /** Allows a trim when the disks are nearly full. */
  @Override
  public boolean frees(byte[] command) {
    return commands().decode(command).hasTrim();
  }

  /** Returns true, because {@link #frees} is thread-safe. */
  @Override
  public boolean validatesConcurrently() {
    return true;
  }

  /** Closes the database. Close the node first. */
  @Override
  public void close() {
    state.close();
  }

  /** Returns the first page of a range. A record above the byte limit gets a page of its own. */
  private List<ByteString> page(long from, long before) {
    List<ByteString> records = new ArrayList<>();
    long bytes = 0;
    for (long position = from; position < before && records.size() < PAGE_RECORDS_MAX; position++) {
      byte[] record = Objects.requireNonNull(state.get(key(position)));
      bytes += record.length;
      if (bytes > PAGE_BYTES_MAX && !records.isEmpty()) {
        break;
      }
      records.add(ByteString.copyFrom(record));
    }
    return records;
  }

  private Bounds bounds() {
    byte[] stored = state.get(BOUNDS_KEY);
    return stored == null ? Bounds.getDefaultInstance() : BOUNDS.decode(stored);
  }

  private static void checkPosition(long position, Bounds bounds) {
    if (position < 0) {
      throw new CommandRejected(Reason.INVALID, "a position must not be negative, was " + position);
    }
    if (position > bounds.getEnd()) {
      throw new CommandRejected(
          Reason.BEYOND_END,
          "position " + position + " is beyond the end of the log, which is " + bounds.getEnd());
    }
  }

  /** Big-endian, so that RocksDB stores the records in the order of their positions. */
  private static byte[] key(long position) {
    return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
  }
}
