// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Payload of a record that says what became of an effect, or what an operator wants of it. One that
 * comes too late changes nothing.
 */
public sealed interface Settlement {
  /** What {@link Done} takes beside the answer. */
  int DONE_BYTES = 17;

  /** The effect that it is about. */
  Origin origin();

  /**
   * It is done.
   *
   * @param answer command of the state machine, applied in the same step; null if there is none
   */
  record Done(Origin origin, byte @Nullable [] answer) implements Settlement {}

  /**
   * An attempt failed, and there is to be another.
   *
   * @param attempt which one, so that it is counted once
   * @param pauseNanos from the time of this record
   */
  record Failed(Origin origin, int attempt, long pauseNanos, String trouble)
      implements Settlement {}

  /** An attempt failed, and was the last. */
  record Died(Origin origin, int attempt, String trouble) implements Settlement {}

  /** An operator wants it attempted, at once and as often as a new one. */
  record Again(Origin origin) implements Settlement {}

  /** An operator wants it forgotten. */
  record Dropped(Origin origin) implements Settlement {}

  /** Whether this is an operator's to say. */
  static boolean isOperators(byte[] payload, int offset, int length) {
    return length > 0 && (payload[offset] == Numbers.AGAIN || payload[offset] == Numbers.DROPPED);
  }

  /** As it is logged: a number of the kind, the origin, and its own fields. */
  default byte[] encode() {
    ByteWriter out = origin().writeTo(new ByteWriter().putByte(Numbers.of(this)));
    return switch (this) {
      case Done done ->
          done.answer() == null ? out.toBytes() : out.putBytes(done.answer()).toBytes();
      case Failed failed ->
          out.putInt(failed.attempt())
              .putLong(failed.pauseNanos())
              .putText(shortened(failed.trouble()))
              .toBytes();
      case Died died -> out.putInt(died.attempt()).putText(shortened(died.trouble())).toBytes();
      case Again again -> out.toBytes();
      case Dropped dropped -> out.toBytes();
    };
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException if it is something else
   */
  static Settlement decode(byte[] payload) {
    var in = new ByteReader<>(payload, FrozenOutbox.MALFORMED);
    byte number = (byte) in.getByte();
    Origin origin = Origin.read(in);
    Settlement settlement =
        switch (number) {
          case Numbers.DONE -> new Done(origin, null);
          case Numbers.ANSWERED -> new Done(origin, in.getBytes());
          case Numbers.FAILED -> new Failed(origin, in.getInt(), in.getLong(), in.getText());
          case Numbers.DIED -> new Died(origin, in.getInt(), in.getText());
          case Numbers.AGAIN -> new Again(origin);
          case Numbers.DROPPED -> new Dropped(origin);
          default -> throw new IllegalArgumentException("settlement " + number + " is unknown");
        };
    in.end();
    return settlement;
  }

  private static String shortened(String text) {
    int most = WaitingEffect.TROUBLE_CHARS_MAX;
    return text.length() <= most ? text : text.substring(0, most);
  }

  /** First byte of each; part of the log format. */
  final class Numbers {
    private static final byte DONE = 1;
    private static final byte ANSWERED = 2;
    private static final byte FAILED = 3;
    private static final byte DIED = 4;
    private static final byte AGAIN = 5;
    private static final byte DROPPED = 6;

    private Numbers() {}

    private static byte of(Settlement settlement) {
      return switch (settlement) {
        case Done done -> done.answer() == null ? DONE : ANSWERED;
        case Failed failed -> FAILED;
        case Died died -> DIED;
        case Again again -> AGAIN;
        case Dropped dropped -> DROPPED;
      };
    }
  }
}
