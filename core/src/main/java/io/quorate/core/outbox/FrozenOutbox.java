// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.effect.Effect;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;

/**
 * An immutable copy of an {@link Outbox} at one slot.
 *
 * <p>It is encoded as a sequence of records. The first holds the number of timers and the number of
 * effects, in 4 bytes each. The timers and effects follow. Strings and byte arrays have a 4-byte
 * length prefix.
 *
 * <pre>
 * timer: 8 bytes index and 4 ordinal of its origin, 8 due time, name, command
 * effect: 8 bytes index and 4 ordinal of its origin, 8 when it was emitted, 4 failures,
 *         8 not before, 1 state, last error, type, key, payload
 * state: 0 waiting, 1 dead letter, 2 dead letter that is the last of its key
 * </pre>
 */
public final class FrozenOutbox {
  static final ByteReader.Errors<IllegalArgumentException> MALFORMED =
      ByteReader.Errors.of("a timer or an effect", IllegalArgumentException::new);

  private final Timer[] timers;
  private final WaitingEffect[] effects;

  FrozenOutbox(Timer[] timers, WaitingEffect[] effects) {
    this.timers = timers;
    this.effects = effects;
  }

  /** Returns the number of records. */
  public int count() {
    return 1 + timers.length + effects.length;
  }

  /** Encodes the record at the given position. */
  public byte[] record(int ordinal) {
    ByteWriter out = new ByteWriter();
    if (ordinal == 0) {
      return out.putInt(timers.length).putInt(effects.length).toBytes();
    }
    if (ordinal <= timers.length) {
      Timer timer = timers[ordinal - 1];
      return timer
          .origin()
          .writeTo(out)
          .putLong(timer.dueNanos())
          .putText(timer.name())
          .putBytes(timer.command())
          .toBytes();
    }
    return encode(effects[ordinal - 1 - timers.length]);
  }

  /** Encodes what identifies the record at the given position, without its payload. */
  public byte[] identity(int ordinal) {
    if (ordinal == 0) {
      return record(0);
    }
    ByteWriter out = new ByteWriter();
    if (ordinal <= timers.length) {
      Timer timer = timers[ordinal - 1];
      return timer.origin().writeTo(out).putLong(timer.dueNanos()).putText(timer.name()).toBytes();
    }
    WaitingEffect waiting = effects[ordinal - 1 - timers.length];
    return waiting
        .origin()
        .writeTo(out)
        .putText(waiting.effect().type())
        .putText(waiting.effect().key())
        .toBytes();
  }

  static byte[] encode(WaitingEffect effect) {
    return effect
        .origin()
        .writeTo(new ByteWriter())
        .putLong(effect.emittedNanos())
        .putInt(effect.failures())
        .putLong(effect.notBeforeNanos())
        .putByte(effect.lastOfKey() ? 2 : effect.dead() ? 1 : 0)
        .putText(effect.trouble())
        .putText(effect.effect().type())
        .putText(effect.effect().key())
        .putBytes(effect.effect().payload())
        .toBytes();
  }

  static WaitingEffect decodeEffect(byte[] record) {
    var in = new ByteReader<>(record, MALFORMED);
    Origin origin = Origin.read(in);
    long emittedNanos = in.getLong();
    int failures = in.getInt();
    long notBeforeNanos = in.getLong();
    int state = in.getByte();
    String trouble = in.getText();
    Effect effect = new Effect(in.getText(), in.getText(), in.getBytes());
    in.end();
    return new WaitingEffect(
        origin, emittedNanos, effect, failures, notBeforeNanos, state != 0, trouble, state == 2);
  }

  private static Timer decodeTimer(byte[] record) {
    var in = new ByteReader<>(record, MALFORMED);
    Origin origin = Origin.read(in);
    long dueNanos = in.getLong();
    Timer timer = new Timer(in.getText(), origin, dueNanos, in.getBytes());
    in.end();
    return timer;
  }

  /** Rebuilds an {@link Outbox} from its records, in order. */
  public static final class Loader {
    private final Outbox outbox = new Outbox();
    private int timersLeft;
    private int effectsLeft;

    /**
     * Creates a loader from the header record, which holds the number of timers and side effects.
     *
     * @throws IllegalArgumentException if the record is malformed
     */
    public Loader(byte[] first) {
      var in = new ByteReader<>(first, MALFORMED);
      timersLeft = in.getInt();
      effectsLeft = in.getInt();
      in.end();
    }

    /** Returns true if more records are expected. */
    public boolean wantsMore() {
      return timersLeft > 0 || effectsLeft > 0;
    }

    /**
     * Loads the next record.
     *
     * @throws IllegalArgumentException if the record is malformed
     */
    public void load(byte[] record) {
      if (timersLeft > 0) {
        timersLeft--;
        outbox.timers().put(decodeTimer(record));
      } else {
        effectsLeft--;
        outbox.effects().add(decodeEffect(record));
      }
    }

    /** Returns the rebuilt outbox. */
    public Outbox outbox() {
      return outbox;
    }
  }
}
