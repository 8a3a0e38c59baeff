// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotLoan;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Streams the latest snapshot of a replica, prefetching several chunks. Failed requests are retried
 * for a limited time, because connections recover automatically. Not thread-safe.
 *
 * @hidden
 */
public final class LentSnapshot extends InputStream {
  private static final int PIECES_AHEAD = 4;
  private static final Duration ANSWER_MAX = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** The retry limit, well below the time for which a replica retains an unread snapshot. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(40).toNanos();

  private record Piece(long offset, CompletableFuture<byte[]> answer) {}

  private static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    private final RefusalCode code;

    Refused(Refusal refusal) {
      super(refusal.text());
      this.code = refusal.code();
    }
  }

  private final String replica;
  private final Gateway gateway;
  private final long borrower;
  private final SnapshotLoan loan;
  private final ArrayDeque<Piece> ahead = new ArrayDeque<>();
  private long asked;
  private long next;
  private byte[] piece = {};
  private int at;

  private LentSnapshot(String replica, Gateway gateway, long borrower, SnapshotLoan loan) {
    this.replica = replica;
    this.gateway = gateway;
    this.borrower = borrower;
    this.loan = loan;
  }

  /**
   * Opens the latest snapshot of a replica.
   *
   * @param replica the replica's name, for error messages
   * @param borrower a unique id for this reader
   * @throws IOException if the replica is unreachable, has no snapshot, or runs a release that
   *     cannot serve one
   */
  public static LentSnapshot newest(String replica, Gateway gateway, long borrower)
      throws IOException {
    byte[] answer =
        await(
            replica,
            gateway,
            new SnapshotLoan.Query(borrower, "", 0, 0),
            ask(gateway, new SnapshotLoan.Query(borrower, "", 0, 0)));
    try {
      return new LentSnapshot(replica, gateway, borrower, SnapshotLoan.decode(answer));
    } catch (IllegalArgumentException e) {
      throw new IOException(replica + " sent an invalid response: " + e.getMessage(), e);
    }
  }

  /** Returns the length of the snapshot. */
  public long sizeBytes() {
    return loan.sizeBytes();
  }

  /** Returns the hash of the whole snapshot. */
  public byte[] sha256() {
    return loan.sha256();
  }

  /** Returns the snapshot header. Must be called before reading from the stream. */
  public SnapshotHeader header() throws IOException {
    if (!fill()) {
      throw new IOException("the snapshot of " + replica + " is empty");
    }
    return new SnapshotInput(new ByteArrayInputStream(piece)).header();
  }

  @Override
  public int read() throws IOException {
    return fill() ? piece[at++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, piece.length - at);
    System.arraycopy(piece, at, bytes, offset, count);
    at += count;
    return count;
  }

  /** Refills the buffer if it is empty. Returns false at end of stream. */
  private boolean fill() throws IOException {
    if (at < piece.length) {
      return true;
    }
    while (asked < loan.sizeBytes() && ahead.size() < PIECES_AHEAD) {
      ahead.add(new Piece(asked, ask(gateway, query(asked))));
      asked += SnapshotLoan.PIECE_BYTES_MAX;
    }
    Piece first = ahead.poll();
    if (first == null) {
      return false;
    }
    piece = await(replica, gateway, query(first.offset), first.answer);
    at = 0;
    long expected = Math.min(SnapshotLoan.PIECE_BYTES_MAX, loan.sizeBytes() - next);
    if (first.offset != next || piece.length != expected) {
      throw new IOException(
          replica + " sent " + piece.length + " bytes of its snapshot instead of " + expected);
    }
    next += piece.length;
    return true;
  }

  private SnapshotLoan.Query query(long offset) {
    return new SnapshotLoan.Query(borrower, loan.id(), offset, SnapshotLoan.PIECE_BYTES_MAX);
  }

  private static CompletableFuture<byte[]> ask(Gateway gateway, SnapshotLoan.Query query) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    gateway.ask(
        Gateway.Subject.SNAPSHOTS,
        query.encode(),
        new Gateway.ReplySink() {
          @Override
          public void done(long tag, long index, long epoch, byte[] result) {
            answer.complete(result);
          }

          @Override
          public void refused(long tag, Refusal refusal) {
            answer.completeExceptionally(new Refused(refusal));
          }

          @Override
          public void flush() {}
        },
        0);
    gateway.flush();
    return answer;
  }

  private static byte[] await(
      String replica, Gateway gateway, SnapshotLoan.Query query, CompletableFuture<byte[]> first)
      throws IOException {
    CompletableFuture<byte[]> answer = first;
    long started = System.nanoTime();
    while (true) {
      try {
        return Waits.on(answer, ANSWER_MAX);
      } catch (ExecutionException e) {
        if (!(Waits.cause(e) instanceof Refused refused)) {
          throw new IOException(replica + ": " + Waits.cause(e), e);
        }
        if (refused.code == RefusalCode.UNSUPPORTED) {
          throw new IOException(replica + " cannot provide a backup: " + refused.getMessage(), e);
        }
        boolean mayPass =
            refused.code == RefusalCode.NOT_READY || refused.code == RefusalCode.OVERLOADED;
        if (!mayPass || System.nanoTime() - started > PATIENCE_NANOS) {
          throw new IOException(replica + ": " + refused.getMessage(), e);
        }
      }
      Waits.pause(PAUSE);
      answer = ask(gateway, query);
    }
  }
}
