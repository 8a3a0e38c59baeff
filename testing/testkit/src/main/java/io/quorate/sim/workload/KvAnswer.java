// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;

/**
 * The result of a command or query.
 *
 * @param ok false only if a compare-and-set did not find the expected value
 * @param value the key's value before a put, after an add, or as read by other operations; 0 if
 *     absent
 * @param index the last command reflected in the result
 */
record KvAnswer(boolean ok, long value, long index) {
  byte[] encode() {
    return new ByteWriter(17).putByte(ok ? 1 : 0).putLong(value).putLong(index).toBytes();
  }

  static KvAnswer decode(byte[] bytes) {
    return new KvAnswer(bytes[0] == 1, Bytes.getLong(bytes, 1), Bytes.getLong(bytes, 9));
  }
}
