// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;

/**
 * What a command or a query gave.
 *
 * @param ok whether a compare-and-set found what it expected; true otherwise
 * @param value of the key: before a put, after an addition, as found by the others; 0 if absent
 * @param index last command that the answering state included
 */
record KvAnswer(boolean ok, long value, long index) {
  byte[] encode() {
    return new ByteWriter(17).putByte(ok ? 1 : 0).putLong(value).putLong(index).toBytes();
  }

  static KvAnswer decode(byte[] bytes) {
    return new KvAnswer(bytes[0] == 1, Bytes.getLong(bytes, 1), Bytes.getLong(bytes, 9));
  }
}
