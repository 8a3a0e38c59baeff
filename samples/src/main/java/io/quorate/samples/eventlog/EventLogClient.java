// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import com.google.protobuf.ByteString;
import io.quorate.api.ReadConsistency;
import io.quorate.api.typed.TypedLog;
import io.quorate.samples.eventlog.proto.Append;
import io.quorate.samples.eventlog.proto.Bounds;
import io.quorate.samples.eventlog.proto.Command;
import io.quorate.samples.eventlog.proto.Read;
import io.quorate.samples.eventlog.proto.Reply;
import io.quorate.samples.eventlog.proto.Trim;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Appends, reads and trims the records of an {@link EventLog}, in a replica's process or in a
 * remote one. Thread-safe.
 *
 * <p>An invalid call fails with {@link io.quorate.api.error.CommandRejected} and an {@link
 * EventLog.Reason}.
 */
public final class EventLogClient {
  /**
   * Consecutive records: at most 1,000, and at most 1 MiB unless there is only one.
   *
   * @param from the position of the first record
   * @param end the end of the log at the time of the read
   */
  public record Page(long from, List<ByteString> records, long end) {
    /** Returns the position at which the reader continues. */
    public long next() {
      return from + records.size();
    }

    /** Returns true if no later record had been acknowledged when the read started. */
    public boolean caughtUp() {
      return next() == end;
    }
  }

  private final TypedLog<Command, Reply, Read> log;

  @Inject
  EventLogClient(TypedLog<Command, Reply, Read> log) {
    this.log = log;
  }

  /**
   * Appends 1 to 1,000 records atomically. Together they must fit {@code limits.command}.
   *
   * @return the position of the first record
   */
  public CompletableFuture<Long> append(List<ByteString> records) {
    Append append = Append.newBuilder().addAllRecords(records).build();
    return submit(Command.newBuilder().setAppend(append).build())
        .thenApply(bounds -> bounds.getEnd() - append.getRecordsCount());
  }

  /** Reads the page that starts at a position. At the end of the log, the page is empty. */
  public CompletableFuture<Page> read(long from) {
    return query(Read.newBuilder().setFrom(from).build());
  }

  /** Reads the page that starts at the oldest record. */
  public CompletableFuture<Page> readOldest() {
    return query(Read.getDefaultInstance());
  }

  /**
   * Deletes all records before a position. Each command deletes one page, so appends continue
   * meanwhile. A failed call may have deleted some of the oldest records, and can be repeated.
   */
  public CompletableFuture<Void> trim(long before) {
    return submit(Command.newBuilder().setTrim(Trim.newBuilder().setBefore(before)).build())
        .thenCompose(bounds ->
            bounds.getStart() < before ? trim(before) : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<Bounds> submit(Command command) {
    return log.submit(command).thenApply(receipt -> receipt.result().getBounds());
  }

  private CompletableFuture<Page> query(Read read) {
    return log.read(read, ReadConsistency.LINEARIZABLE)
        .thenApply(reply ->
            new Page(
                read.hasFrom() ? read.getFrom() : reply.getBounds().getStart(),
                reply.getRecordsList(),
                reply.getBounds().getEnd()));
  }
}
