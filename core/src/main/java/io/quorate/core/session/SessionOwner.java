// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Identifies the caller that opened a session, by a hash of the names that the operator gave it.
 *
 * <p>The leader records the owner by rounding the session's timeout up, by at most 1.1 s. Every
 * release replicates and stores the timeout, so this works at feature level 0, which S3 groups
 * never leave. The nonce must stay as it is, because tickets, traces and plain tokens depend on it.
 *
 * <pre>
 * bits of the timeout in nanoseconds
 *   0..5   marker. It is odd, so it occurs in no whole number of microseconds
 *   6..29  id
 * </pre>
 */
public record SessionOwner(int id) {
  /** The replicas, which may use every session, because they forward calls of other callers. */
  public static final SessionOwner REPLICA = new SessionOwner(0);

  /** A caller that may use every session, and whose own sessions have no owner. */
  public static final SessionOwner UNCHECKED = new SessionOwner(-1);

  private static final int MARKER = 0b101101;
  private static final int MARKER_BITS = 6;
  private static final int ID_MAX = (1 << 24) - 1;
  private static final long STEP_NANOS = 1L << 30;

  /** A client that the transport has identified. Any other client counts as a replica. */
  public interface Source {
    /** Returns the caller on whose behalf sessions are opened and used. Thread-safe. */
    SessionOwner sessionOwner();
  }

  /** Returns the owner for the client of a reply sink. */
  public static SessionOwner of(Object client) {
    return client instanceof Source source ? source.sessionOwner() : REPLICA;
  }

  /** Returns the owner with these names. All anonymous callers are one owner, without names. */
  public static SessionOwner named(List<String> names) {
    byte[] text = String.join("\0", names).getBytes(StandardCharsets.UTF_8);
    long hash = Bytes.getLong(Checksums.sha256().digest(text), 0);
    return new SessionOwner(1 + Math.floorMod(hash, ID_MAX));
  }

  /** Returns a positive timeout, rounded so that it records this owner. */
  long recordIn(long ttlNanos) {
    if (equals(UNCHECKED)) {
      return hasOwner(ttlNanos) ? ttlNanos + 1 : ttlNanos;
    }
    long from = Math.min(ttlNanos, Long.MAX_VALUE - STEP_NANOS);
    return from + Math.floorMod(bits() - from, STEP_NANOS);
  }

  /** Returns true unless a session's timeout records another owner. */
  public boolean mayUse(long ttlNanos) {
    return mayUseAll() || !hasOwner(ttlNanos) || ttlNanos % STEP_NANOS == bits();
  }

  /** Returns true if this caller is exempt from the check. */
  public boolean mayUseAll() {
    return equals(REPLICA) || equals(UNCHECKED);
  }

  private static boolean hasOwner(long ttlNanos) {
    return ttlNanos % (1 << MARKER_BITS) == MARKER;
  }

  private long bits() {
    return ((long) id << MARKER_BITS) | MARKER;
  }
}
