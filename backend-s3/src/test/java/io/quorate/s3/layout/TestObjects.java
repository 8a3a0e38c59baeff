// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.util.concurrent.Callable;

/** Decodes objects, and creates them as other releases write them. */
public final class TestObjects {
  private TestObjects() {}

  /** Returns an intact copy of an object with another format number. */
  public static byte[] withFormat(byte[] object, int format) {
    byte[] copy = object.clone();
    copy[4] = (byte) format;
    Bytes.putInt(copy, 68, Checksums.crc32c(copy, 0, 68));
    return copy;
  }

  /** Returns the result of a call that decodes objects, which must not be corrupt. */
  public static <T> T intact(Callable<T> decoder) {
    try {
      return decoder.call();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
