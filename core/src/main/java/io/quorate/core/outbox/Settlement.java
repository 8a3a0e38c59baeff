// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a command that records the outcome of a side effect, or an operator's request to
 * retry or drop it. The command is ignored if the effect no longer exists or the attempt was
 * already recorded.
 */
public sealed interface Settlement {
  /** The encoded size of {@link Done}, excluding the state machine command that it may carry. */
  int DONE_BYTES = 17;

  /** The outcome of a settlement. Its ordinal is the command's result, in one byte. */
  enum Result {
    /** The effect does not exist, or the settlement is a duplicate. */
    UNCHANGED,
    /** The settlement took effect. */
    CHANGED,
    /** The retry was refused, because later effects of the key may have been executed. */
    OVERTAKEN;

    /** Encodes this result. */
    public byte[] encode() {
      return new byte[] {(byte) ordinal()};
    }

    /** Decodes the result of {@link #encode}. */
    public static Result decode(byte[] bytes) {
      return values()[bytes[0]];
    }
  }

  /** Returns the id of the effect. */
  Origin origin();

  /**
   * The effect succeeded.
   *
   * @param answer a state machine command to apply in the same step, or null
   */
  record Done(Origin origin, byte @Nullable [] answer) implements Settlement {}

  /**
   * An attempt failed, and the effect will be retried.
   *
   * @param attempt the attempt number, which prevents counting it twice
   * @param pauseNanos the retry delay, measured from the time of this record
   */
  record Failed(Origin origin, int attempt, long pauseNanos, String trouble)
      implements Settlement {}

  /** The last attempt failed, and the effect becomes a dead letter. */
  record Died(Origin origin, int attempt, String trouble) implements Settlement {}

  /**
   * An operator's request to retry the effect immediately and reset its attempt count.
   *
   * @param forced whether it also applies to an {@linkplain WaitingEffect#isOvertaken overtaken}
   *     effect, as all requests of earlier releases do
   */
  record Again(Origin origin, boolean forced) implements Settlement {}

  /** An operator's request to discard the effect. */
  record Dropped(Origin origin) implements Settlement {}

  /** Returns true if the payload is an operator's request to retry or drop a side effect. */
  static boolean isOperators(byte[] payload, int offset, int length) {
    return length > 0
        && (payload[offset] == TypeCodes.AGAIN
            || payload[offset] == TypeCodes.AGAIN_FORCED
            || payload[offset] == TypeCodes.DROPPED);
  }

  /**
   * Encodes this command as a type byte, followed by the effect id and the type-specific fields.
   */
  default byte[] encode() {
    ByteWriter out = origin().writeTo(new ByteWriter().putByte(TypeCodes.of(this)));
    return switch (this) {
      case Done done ->
          done.answer() == null ? out.toBytes() : out.putBytes(done.answer()).toBytes();
      case Failed failed ->
          out.putInt(failed.attempt())
              .putLong(failed.pauseNanos())
              .putText(truncate(failed.trouble()))
              .toBytes();
      case Died died -> out.putInt(died.attempt()).putText(truncate(died.trouble())).toBytes();
      case Again again -> out.toBytes();
      case Dropped dropped -> out.toBytes();
    };
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  static Settlement decode(byte[] payload) {
    var in = new ByteReader<>(payload, FrozenOutbox.MALFORMED);
    byte number = (byte) in.getByte();
    Origin origin = Origin.read(in);
    Settlement settlement =
        switch (number) {
          case TypeCodes.DONE -> new Done(origin, null);
          case TypeCodes.ANSWERED -> new Done(origin, in.getBytes());
          case TypeCodes.FAILED -> new Failed(origin, in.getInt(), in.getLong(), in.getText());
          case TypeCodes.DIED -> new Died(origin, in.getInt(), in.getText());
          case TypeCodes.AGAIN -> new Again(origin, false);
          case TypeCodes.AGAIN_FORCED -> new Again(origin, true);
          case TypeCodes.DROPPED -> new Dropped(origin);
          default -> throw new IllegalArgumentException("unknown effect outcome type " + number);
        };
    in.end();
    return settlement;
  }

  private static String truncate(String text) {
    int limit = WaitingEffect.ERROR_CHARS_MAX;
    return text.length() <= limit ? text : text.substring(0, limit);
  }

  /** The codes that identify each type of settlement. They are part of the log format. */
  final class TypeCodes {
    private static final byte DONE = 1;
    private static final byte ANSWERED = 2;
    private static final byte FAILED = 3;
    private static final byte DIED = 4;
    private static final byte AGAIN_FORCED = 5;
    private static final byte DROPPED = 6;
    private static final byte AGAIN = 7;

    private TypeCodes() {}

    private static byte of(Settlement settlement) {
      return switch (settlement) {
        case Done done -> done.answer() == null ? DONE : ANSWERED;
        case Failed failed -> FAILED;
        case Died died -> DIED;
        case Again again -> again.forced() ? AGAIN_FORCED : AGAIN;
        case Dropped dropped -> DROPPED;
      };
    }
  }
}
