// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The rolling hash of results after one command. The hash is a sum whose initial value differs
 * between processes, so replicas compare only the difference between two samples.
 */
public record ResultHashSample(long index, int sum) {
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  static int sizeBytes(List<ResultHashSample> samples) {
    return Integer.BYTES + samples.size() * BYTES;
  }

  static void write(List<ResultHashSample> samples, ByteBuffer out) {
    out.putInt(samples.size());
    for (ResultHashSample sample : samples) {
      out.putLong(sample.index).putInt(sample.sum);
    }
  }

  static List<ResultHashSample> read(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / BYTES) {
      throw new IllegalArgumentException("invalid number of result hash samples: " + count);
    }
    List<ResultHashSample> samples = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      samples.add(new ResultHashSample(in.getLong(), in.getInt()));
    }
    return samples;
  }
}
