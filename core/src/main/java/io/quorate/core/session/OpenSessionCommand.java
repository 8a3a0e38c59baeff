// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.SessionOptions;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import java.util.Arrays;

/**
 * The payload of {@link io.quorate.core.log.CommandKind#OPEN_SESSION}.
 *
 * <pre>
 * offset  bytes
 *      0      1  format version (1)
 *      1      1  order: 1 = of submission, 2 = none
 *      2      1  1: the result is to include the group id, which stored commands may omit
 *      3      5  zero
 *      8     16  nonce
 *     24      8  inactivity timeout in nanoseconds
 * </pre>
 *
 * @param nonce a random value that the client uses for all attempts to open this session
 * @param order the order in which the session's commands take effect
 * @param ttlNanos the inactivity timeout in consensus time, which must be positive
 */
public record OpenSessionCommand(Nonce nonce, SessionOptions.Order order, long ttlNanos) {
  /** The size of the encoded payload in bytes. */
  public static final int BYTES = 32;

  static final int NONCE_AT = 8;

  private static final int VERSION = 1;
  private static final int GROUP_ID_FLAG_AT = 2;
  private static final int TTL_AT = 24;
  private static final int RESULT_BYTES = 2 * Long.BYTES;

  /** Checks that the timeout is positive. */
  public OpenSessionCommand {
    if (ttlNanos <= 0) {
      throw new IllegalArgumentException(
          "session expiry must be positive, was " + ttlNanos + " ns");
    }
  }

  /**
   * The result of opening a session.
   *
   * @param session the session id
   * @param ttlNanos the inactivity timeout, chosen by the client or by the group
   * @param group the id of the group that opened it
   */
  public record OpenResult(long session, long ttlNanos, GroupIdentity group) {
    /** Creates a result without a group id. */
    public OpenResult(long session, long ttlNanos) {
      this(session, ttlNanos, GroupIdentity.UNKNOWN);
    }
  }

  /**
   * Encodes a client's request. A timeout of 0 selects the group's default, which the leader fills
   * in before logging the request.
   */
  public static byte[] encodeRequest(Nonce nonce, SessionOptions options) {
    return withGroupIdFlag(encode(nonce, options.order(), options.expireAfter().toNanos()));
  }

  /** Encodes a request that looks up this session by its nonce. */
  public byte[] encodeRequest() {
    return withGroupIdFlag(encode());
  }

  private static byte[] withGroupIdFlag(byte[] payload) {
    payload[GROUP_ID_FLAG_AT] = 1;
    return payload;
  }

  /** Returns true if the client can read a result that includes the group id. */
  public static boolean requestsGroupId(byte[] payload) {
    return payload[GROUP_ID_FLAG_AT] == 1;
  }

  /** Returns true if a request selects the group's default timeout. */
  public static boolean usesDefaultExpiry(byte[] payload, int offset, int payloadBytes) {
    return payloadBytes == BYTES && Bytes.getLong(payload, offset + TTL_AT) == 0;
  }

  /** Returns a copy of a request with the timeout filled in. */
  public static byte[] withExpiry(byte[] payload, int offset, long ttlNanos) {
    byte[] decided = Arrays.copyOfRange(payload, offset, offset + BYTES);
    Bytes.putLong(decided, TTL_AT, ttlNanos);
    return decided;
  }

  /** Returns a copy of a request that records its owner. An invalid timeout stays invalid. */
  public static byte[] withOwner(byte[] payload, int offset, SessionOwner owner) {
    long ttlNanos = ttlNanosOf(payload, offset);
    return withExpiry(payload, offset, ttlNanos > 0 ? owner.recordIn(ttlNanos) : ttlNanos);
  }

  /** Returns the timeout of a request, which may be invalid. */
  public static long ttlNanosOf(byte[] payload, int offset) {
    return Bytes.getLong(payload, offset + TTL_AT);
  }

  /** Returns the nonce of a request. */
  public static Nonce nonceOf(byte[] payload, int offset) {
    int at = offset + NONCE_AT;
    return new Nonce(Bytes.getLong(payload, at), Bytes.getLong(payload, at + Long.BYTES));
  }

  /** Encodes the payload. */
  public byte[] encode() {
    return encode(nonce, order, ttlNanos);
  }

  private static byte[] encode(Nonce nonce, SessionOptions.Order order, long ttlNanos) {
    byte[] payload = new byte[BYTES];
    payload[0] = VERSION;
    payload[1] = (byte) orderNumber(order);
    Bytes.putLong(payload, NONCE_AT, nonce.high());
    Bytes.putLong(payload, 16, nonce.low());
    Bytes.putLong(payload, TTL_AT, ttlNanos);
    return payload;
  }

  /** Decodes a payload; throws {@link IllegalArgumentException} if the input is malformed. */
  public static OpenSessionCommand decode(byte[] payload) {
    if (payload.length != BYTES) {
      throw new IllegalArgumentException(
          "open-session request has " + payload.length + " bytes, expected " + BYTES);
    }
    if (payload[0] != VERSION) {
      throw new IllegalArgumentException(
          "open-session request has format "
              + payload[0]
              + ", but this release reads format "
              + VERSION);
    }
    return new OpenSessionCommand(
        nonceOf(payload, 0), orderOf(payload[1]), Bytes.getLong(payload, TTL_AT));
  }

  /** Decodes the result of opening a session. */
  public static OpenResult decodeResult(byte[] result) {
    boolean hasGroup = result.length == RESULT_BYTES + Long.BYTES;
    if (result.length != RESULT_BYTES && !hasGroup) {
      throw new IllegalArgumentException(
          "open-session result has " + result.length + " bytes, expected " + RESULT_BYTES);
    }
    return new OpenResult(
        Bytes.getLong(result, 0),
        Bytes.getLong(result, Long.BYTES),
        new GroupIdentity(hasGroup ? Bytes.getLong(result, RESULT_BYTES) : 0));
  }

  /** Encodes the result for a client that {@linkplain #requestsGroupId wants the group id}. */
  public static byte[] encodeResult(long session, long ttlNanos, GroupIdentity group) {
    return new ByteWriter().putLong(session).putLong(ttlNanos).putLong(group.value()).toBytes();
  }

  /** Encodes a result with the session id and timeout. */
  public static byte[] encodeResult(long session, long ttlNanos) {
    return new ByteWriter().putLong(session).putLong(ttlNanos).toBytes();
  }

  static int orderNumber(SessionOptions.Order order) {
    return switch (order) {
      case SUBMISSION -> 1;
      case NONE -> 2;
    };
  }

  static SessionOptions.Order orderOf(int number) {
    return switch (number) {
      case 1 -> SessionOptions.Order.SUBMISSION;
      case 2 -> SessionOptions.Order.NONE;
      default -> throw new IllegalArgumentException("unknown session ordering mode " + number);
    };
  }
}
