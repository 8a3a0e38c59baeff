// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.session.ResultCache.EntryState;
import java.util.Arrays;

/**
 * Encodes and decodes one session.
 *
 * <pre>
 * offset  bytes
 *      0      8  id: index of the command that opened it
 *      8      8  epoch of that command
 *     16     16  nonce
 *     32      8  inactivity timeout in nanoseconds
 *     40      8  consensus time of the last activity
 *     48      8  acknowledged below
 *     56      8  highest sequence number executed
 *     64      4  order, see {@link OpenSessionCommand}
 *     68      4  number of cached outcomes
 *     72         the outcomes in sequence order, each:
 *      0      8    sequence number
 *      8      8    index
 *     16      8    epoch
 *     24      4    1 = result, 2 = failure, 3 = executed, result dropped
 *     28      4    length of the result or of the failure's text
 *     32           the result or text
 * </pre>
 */
final class SessionCodec {
  static final int HEADER_BYTES = 72;
  static final int ENTRY_BYTES = 32;

  private SessionCodec() {}

  /**
   * Encodes a session.
   *
   * @param withErrorMessages whether to include failure messages, which may differ between JVMs
   */
  static byte[] encode(Session session, boolean withErrorMessages) {
    ResultCache window = session.window;
    int count = 0;
    int length = HEADER_BYTES;
    for (long s = window.acknowledgedBelow(); s <= window.highest(); s++) {
      if (window.stateOf(s) != EntryState.NOTHING) {
        count++;
        length += ENTRY_BYTES + resultOf(window, s, withErrorMessages).length;
      }
    }
    ByteWriter out = new ByteWriter(length).putLong(session.id).putLong(session.openedEpoch);
    out.putLong(session.nonce.high()).putLong(session.nonce.low());
    out.putLong(session.ttlNanos).putLong(session.lastActiveNanos);
    out.putLong(window.acknowledgedBelow()).putLong(window.highest());
    out.putInt(OpenSessionCommand.orderNumber(session.order)).putInt(count);
    for (long s = window.acknowledgedBelow(); s <= window.highest(); s++) {
      if (window.stateOf(s) != EntryState.NOTHING) {
        out.putLong(s).putLong(window.index(s)).putLong(window.epoch(s));
        out.putInt(window.stateOf(s).number()).putBytes(resultOf(window, s, withErrorMessages));
      }
    }
    return out.toBytes();
  }

  /** Decodes a session; throws {@link IllegalArgumentException} if the input is malformed. */
  static Session decode(byte[] bytes, int revision) {
    require(bytes.length >= HEADER_BYTES, "the header is truncated");
    long acknowledgedBelow = Bytes.getLong(bytes, 48);
    long highest = Bytes.getLong(bytes, 56);
    require(acknowledgedBelow >= 1 && highest >= 0, "the range of sequence numbers is invalid");
    require(
        highest - acknowledgedBelow < 1 << 30,
        "there are too many unacknowledged sequence numbers");
    long id = Bytes.getLong(bytes, 0);
    require(id >= 1, "invalid session id " + id);
    ResultCache window =
        new ResultCache(acknowledgedBelow, Math.min(highest, acknowledgedBelow - 1));
    int at = HEADER_BYTES;
    long before = acknowledgedBelow - 1;
    for (int i = Bytes.getInt(bytes, 68); i > 0; i--) {
      require(bytes.length - at >= ENTRY_BYTES, "a cached outcome is truncated");
      long sequence = Bytes.getLong(bytes, at);
      require(sequence > before && sequence <= highest, "sequence numbers are out of order");
      int length = Bytes.getInt(bytes, at + 28);
      int from = at + ENTRY_BYTES;
      require(length >= 0 && length <= bytes.length - from, "a cached result is truncated");
      window.put(
          sequence,
          stateOf(Bytes.getInt(bytes, at + 24)),
          Bytes.getLong(bytes, at + 8),
          Bytes.getLong(bytes, at + 16),
          Arrays.copyOfRange(bytes, from, from + length),
          Long.MAX_VALUE);
      before = sequence;
      at = from + length;
    }
    require(at == bytes.length, "unexpected trailing bytes after the last cached result");
    require(
        window.highest() == highest, "the highest executed sequence number has no cached outcome");
    return new Session(
        id,
        Bytes.getLong(bytes, 8),
        new Nonce(Bytes.getLong(bytes, 16), Bytes.getLong(bytes, 24)),
        OpenSessionCommand.orderOf(Bytes.getInt(bytes, 64)),
        Bytes.getLong(bytes, 32),
        Bytes.getLong(bytes, 40),
        window,
        revision);
  }

  private static byte[] resultOf(ResultCache window, long sequence, boolean withErrorMessages) {
    boolean empty = !withErrorMessages && window.stateOf(sequence) == EntryState.FAILURE;
    return empty ? new byte[0] : window.result(sequence);
  }

  private static EntryState stateOf(int number) {
    return switch (number) {
      case 1 -> EntryState.RESULT;
      case 2 -> EntryState.FAILURE;
      case 3 -> EntryState.RESULT_DROPPED;
      default -> throw new IllegalArgumentException("unknown cached outcome type " + number);
    };
  }

  private static void require(boolean condition, String description) {
    if (!condition) {
      throw new IllegalArgumentException("encoded session is malformed: " + description);
    }
  }
}
