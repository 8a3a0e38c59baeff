// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.effect.Effect;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;

/**
 * The content of an {@link Outbox} at one slot; immutable.
 *
 * <p>As a sequence of records: first that of 4 bytes number of timers and 4 bytes number of
 * effects, then those. Texts and bytes have 4 bytes of length before them.
 *
 * <pre>
 * timer: 8 bytes index and 4 ordinal of its origin, 8 due time, name, command
 * effect: 8 bytes index and 4 ordinal of its origin, 8 when it was emitted, 4 failures,
 *         8 not before, 1 whether it is a dead letter, trouble, type, key, payload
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

  /** Number of records. */
  public int count() {
    return 1 + timers.length + effects.length;
  }

  /** One record, encoded. */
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

  static byte[] encode(WaitingEffect effect) {
    return effect
        .origin()
        .writeTo(new ByteWriter())
        .putLong(effect.emittedNanos())
        .putInt(effect.failures())
        .putLong(effect.notBeforeNanos())
        .putByte(effect.dead() ? 1 : 0)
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
    boolean dead = in.getByte() != 0;
    String trouble = in.getText();
    Effect effect = new Effect(in.getText(), in.getText(), in.getBytes());
    in.end();
    return new WaitingEffect(origin, emittedNanos, effect, failures, notBeforeNanos, dead, trouble);
  }

  private static Timer decodeTimer(byte[] record) {
    var in = new ByteReader<>(record, MALFORMED);
    Origin origin = Origin.read(in);
    long dueNanos = in.getLong();
    Timer timer = new Timer(in.getText(), origin, dueNanos, in.getBytes());
    in.end();
    return timer;
  }

  /** Takes the records in their order, and makes an {@link Outbox} of them. */
  public static final class Loader {
    private final Outbox outbox = new Outbox();
    private int timersLeft;
    private int effectsLeft;

    /**
     * Begins with the first record.
     *
     * @throws IllegalArgumentException if it is something else; so do the other methods
     */
    public Loader(byte[] first) {
      var in = new ByteReader<>(first, MALFORMED);
      timersLeft = in.getInt();
      effectsLeft = in.getInt();
      in.end();
    }

    /** Whether there are more. */
    public boolean wantsMore() {
      return timersLeft > 0 || effectsLeft > 0;
    }

    /** Takes the next one. */
    public void load(byte[] record) {
      if (timersLeft > 0) {
        timersLeft--;
        outbox.timers().put(decodeTimer(record));
      } else {
        effectsLeft--;
        outbox.effects().add(decodeEffect(record));
      }
    }

    /** All of them. */
    public Outbox outbox() {
      return outbox;
    }
  }
}
