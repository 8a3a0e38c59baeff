// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.grpc.ByteBudget;
import io.quorate.grpc.codec.RecordBatch.RecordType;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Accounts for the memory of one client connection, and decides when its work waits or is refused.
 * Thread-safe.
 *
 * <p>A connection waits only while it holds memory itself, so its own progress always resumes it.
 * Its first {@link ByteBudget#UNIT_BYTES} are exempt from the budgets, so that small calls succeed
 * whatever other clients do.
 */
final class ConnectionMemory {
  /** An upper estimate of the objects that track one call. */
  private static final int CALL_BYTES = 256;

  /** Slows a single client down before it reaches the default of {@code limits.in-flight}. */
  private static final long REQUEST_BYTES_MAX = 48L << 20;

  /** The size of queued responses above which a connection stops reading. */
  private static final long RESPONSE_BYTES_MAX = 16L << 20;

  /**
   * A connection pauses while its group could still admit this multiple of its pending calls.
   * Frames that other connections are already receiving then fit, and need not be sent again.
   */
  private static final int PAUSE_MARGIN = 4;

  /** The size to which gRPC can grow a flow control window. A shared stream uses less. */
  private static final long WINDOW_BYTES = 8L << 20;

  private final ClientMemory group;
  private final ByteBudget requests;
  private final ByteBudget watches;
  private final ByteBudget responses;
  private final ByteBudget results;
  private final ByteBudget unread;

  /** A moving average for commands. An update that is lost in a race does no harm. */
  private final AtomicInteger meanResultBytes = new AtomicInteger();

  ConnectionMemory(ClientMemory group) {
    this.group = group;
    requests = group.requests().newShare();
    watches = group.requests().newShare();
    responses = group.responses().newShare();
    results = group.results().newShare();
    unread = group.unread().newShare();
  }

  /**
   * Returns the memory to reserve for the result of a command. Once the command is logged, it can
   * neither wait nor be refused.
   */
  int expectedResultBytes() {
    return meanResultBytes.getPlain();
  }

  /**
   * Reserves memory for a call, or returns false if the call must be refused.
   *
   * @param urgent whether the call may exceed the budget by a margin, because it manages a session
   *     or the group
   */
  boolean tryAdmit(long call, boolean watch, boolean urgent) {
    ByteBudget share = watch ? watches : requests;
    long bytes = sizeOf(call);
    // Long polls must not pause the connection, so they are refused where other calls would wait.
    ByteBudget limiting = watch ? watches : group.requests();
    long margin = urgent ? limiting.limit() / 8 : 0;
    if (limiting.available() + margin <= 0 && share.used() + bytes >= ByteBudget.UNIT_BYTES) {
      group.refusals().increment();
      return false;
    }
    share.add(bytes);
    return true;
  }

  void onAnswered(long call, boolean watch) {
    (watch ? watches : requests).add(-sizeOf(call));
  }

  private static long sizeOf(long call) {
    return CALL_BYTES + CallTag.bytes(call);
  }

  void onCommandResult(int bytes) {
    int mean = meanResultBytes.getPlain();
    if (Math.max(bytes, mean) > CALL_BYTES) {
      meanResultBytes.setPlain(mean + (bytes - mean) / 8);
    }
  }

  /**
   * Charges the reserve for what exceeds this connection's share, so that others can still read.
   */
  synchronized void onResponsesBuffered(long bytes) {
    long excess = bytes > 0 && responses.available() > 0 ? 0 : Math.max(bytes, -results.used());
    results.add(excess);
    responses.add(bytes - excess);
  }

  private long unsentBytes() {
    return responses.used() + results.used();
  }

  /** Returns true if reads and watches should wait for earlier responses to be sent. */
  boolean isBackedUp() {
    long used = unsentBytes();
    return used > 0 && (used > RESPONSE_BYTES_MAX / 2 || responses.available() <= 0);
  }

  /**
   * Returns true if a result may be queued. A command cannot wait, because it would delay the whole
   * group, and cannot be repeated. Its result may therefore use a reserve that reads cannot.
   */
  boolean canSend(long call, boolean watch, int resultBytes) {
    if (resultBytes <= CALL_BYTES
        || CallTag.type(call) == RecordType.ADMIN
        || unsentBytes() + resultBytes < ByteBudget.UNIT_BYTES) {
      return true;
    }
    boolean fits =
        watch || CallTag.type(call) == RecordType.READ
            ? group.responses().available() > 0
            : hasReserve();
    if (!fits) {
      group.refusals().increment();
    }
    return fits;
  }

  private boolean hasReserve() {
    return responses.available() > 0 || group.results().available() > 0;
  }

  /**
   * Returns true if the connection may read another frame. Pausing takes memory too, because the
   * client then fills the flow control window. If that memory is not available, the connection
   * keeps reading, and refuses the calls that do not fit.
   */
  synchronized boolean mayRead() {
    long pending = requests.used();
    long unsent = unsentBytes();
    boolean wasPaused = unread.used() > 0;
    boolean full =
        pending > REQUEST_BYTES_MAX
            || (pending >= ByteBudget.UNIT_BYTES
                && group.requests().available() <= PAUSE_MARGIN * pending);
    // Refusals are responses too, so they are no alternative if the client does not read.
    boolean mustPause = unsent > RESPONSE_BYTES_MAX || (unsent > 0 && !hasReserve());
    boolean pause = mustPause || (full && (wasPaused || unread.available() > 0));
    if (pause != wasPaused) {
      unread.add(pause ? WINDOW_BYTES : -WINDOW_BYTES);
    }
    return !pause;
  }

  /** Releases the buffers. Calls stay reserved, because the replica holds them until it answers. */
  void close() {
    responses.close();
    results.close();
    unread.close();
  }
}
