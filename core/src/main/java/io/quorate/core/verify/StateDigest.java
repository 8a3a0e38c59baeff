// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;

/**
 * A hash of {@link io.quorate.api.statemachine.StateMachine#digest()} after a slot. Digests can be
 * compared only if the same state machine version computed them, because the algorithm may change
 * between versions.
 *
 * @param index the index of the last command that the state includes
 */
public record StateDigest(long slot, long index, int value) {
  /**
   * The number of slots between state digests. All replicas compute digests at the same slots, so
   * that they can be compared.
   */
  public static final long INTERVAL_SLOTS = 256;

  /** The placeholder for a missing digest. */
  public static final StateDigest NONE = new StateDigest(0, 0, 0);

  /** Returns true unless this is {@link #NONE}. */
  public boolean exists() {
    return slot != 0;
  }

  static StateDigest read(ByteReader<IllegalArgumentException> in) {
    return new StateDigest(in.getLong(), in.getLong(), in.getInt());
  }

  void writeTo(ByteWriter out) {
    out.putLong(slot).putLong(index).putInt(value);
  }
}
