// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A page of pending side effects, in emission order.
 *
 * @param timeNanos the consensus time of the query
 * @param more whether further effects follow
 */
public record EffectPage(List<WaitingEffect> effects, long timeNanos, boolean more) {
  /** The page size in bytes above which no further effects are added. */
  private static final int BYTES_MAX = 256 << 10;

  private static final int EFFECTS_MAX = 1000;

  /**
   * A request for the page of pending side effects that follows the given effect id.
   *
   * @param deadOnly whether to return only dead letters
   */
  public record Query(Origin after, boolean deadOnly) implements OutboxQuery {
    /** Encodes this request. */
    public byte[] encode() {
      return after.writeTo(new ByteWriter()).putByte(deadOnly ? 1 : 0).toBytes();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static Query decode(byte[] bytes) {
      var in = new ByteReader<>(bytes, FrozenOutbox.MALFORMED);
      Query query = new Query(Origin.read(in), in.getByte() != 0);
      in.end();
      return query;
    }

    @Override
    public byte[] answer(Outbox outbox, QueryContext now) {
      ByteWriter out = new ByteWriter().putLong(now.timeNanos());
      int count = 0;
      for (WaitingEffect effect : outbox.effects().after(after, deadOnly)) {
        if (count == EFFECTS_MAX || out.length() > BYTES_MAX) {
          return out.putBytes(new byte[0]).toBytes();
        }
        out.putBytes(FrozenOutbox.encode(effect));
        count++;
      }
      return out.toBytes();
    }
  }

  /**
   * Decodes the response to a {@link Query}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static EffectPage decode(byte[] bytes) {
    var in = new ByteReader<>(bytes, FrozenOutbox.MALFORMED);
    long timeNanos = in.getLong();
    List<WaitingEffect> effects = new ArrayList<>();
    while (in.remaining() > 0) {
      byte[] record = in.getBytes();
      if (record.length == 0) {
        return new EffectPage(effects, timeNanos, true);
      }
      effects.add(FrozenOutbox.decodeEffect(record));
    }
    return new EffectPage(effects, timeNanos, false);
  }
}
