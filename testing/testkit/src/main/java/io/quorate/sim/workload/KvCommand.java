// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.core.log.Bytes;

/**
 * A command for {@link SimKvStateMachine}.
 *
 * @param id the operation ID, which is unique in the run, stable across retries, and identifies the
 *     client
 * @param once whether the command must take effect at most once, because it has a session or an
 *     epoch
 * @param a value to put, value expected by a compare-and-set, or amount to add
 * @param b value to set by a compare-and-set; for a put, the only epoch in which it may be applied,
 *     or 0 for any
 * @param padding number of extra bytes, to vary the size
 * @param chain the command's timers and effects
 */
record KvCommand(
    Op op, long id, boolean once, int key, long a, long b, int padding, EffectChain chain) {
  static final int HEAD_BYTES = 40;

  /** Creates a command without timers or effects. */
  KvCommand(Op op, long id, boolean once, int key, long a, long b, int padding) {
    this(op, id, once, key, a, b, padding, EffectChain.NONE);
  }

  /** Returns a copy with the given timers and effects. */
  KvCommand with(EffectChain more) {
    return new KvCommand(op, id, once, key, a, b, padding, more);
  }

  /** The type of operation. */
  enum Op {
    PUT,
    GET,
    CAS,
    ADD,
    FAIL
  }

  byte[] encode() {
    byte[] bytes = new byte[HEAD_BYTES + padding];
    bytes[0] = (byte) op.ordinal();
    bytes[1] = (byte) (once ? 1 : 0);
    Bytes.putInt(bytes, 4, key);
    Bytes.putLong(bytes, 8, id);
    Bytes.putLong(bytes, 16, a);
    Bytes.putLong(bytes, 24, b);
    Bytes.putInt(bytes, 32, padding);
    chain.encode(bytes, 2, 36);
    return bytes;
  }

  static KvCommand decode(byte[] bytes) {
    return new KvCommand(
        Op.values()[bytes[0]],
        Bytes.getLong(bytes, 8),
        bytes[1] == 1,
        Bytes.getInt(bytes, 4),
        Bytes.getLong(bytes, 16),
        Bytes.getLong(bytes, 24),
        Bytes.getInt(bytes, 32),
        EffectChain.decode(bytes, 2, 36));
  }
}
