// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.List;

/**
 * The rolling hash of results after one command. The hash is a sum whose initial value differs
 * between processes, so replicas compare only the difference between two samples.
 */
public record ResultHashSample(long index, int sum) {
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  static void write(List<ResultHashSample> samples, ByteWriter out) {
    out.putList(samples, sample -> out.putLong(sample.index).putInt(sample.sum));
  }

  static List<ResultHashSample> read(ByteReader<IllegalArgumentException> in) {
    return in.getList(BYTES, () -> new ResultHashSample(in.getLong(), in.getInt()));
  }
}
