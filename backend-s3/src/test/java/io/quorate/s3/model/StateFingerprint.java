// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** A 64-bit hash of a model state. States with equal hashes are treated as equal. */
final class StateFingerprint {
  private long value = 0x9E3779B97F4A7C15L;

  StateFingerprint add(long part) {
    value = mix(value ^ part);
    return this;
  }

  StateFingerprint addAll(byte[] parts) {
    for (byte part : parts) {
      add(part);
    }
    return this;
  }

  StateFingerprint addAll(int[] parts) {
    for (int part : parts) {
      add(part);
    }
    return this;
  }

  long value() {
    return mix(value);
  }

  private static long mix(long bits) {
    long mixed = (bits + 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 29)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 32);
  }
}
