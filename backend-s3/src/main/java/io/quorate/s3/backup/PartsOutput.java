// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.attempt.BlockingStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Cuts a stream into parts, each an object; some of them are on their way at a time. For one
 * thread.
 */
final class PartsOutput extends OutputStream {
  private static final int UNDER_WAY_MAX = 3;

  /** Makes the objects. */
  interface Maker {
    /** The writing of one part; they count from 0. Nobody changes the bytes afterwards. */
    ObjectRequest write(int part, byte[] bytes);
  }

  private final BlockingStore calls;
  private final int partBytes;
  private final Maker maker;
  private final ArrayDeque<BlockingStore.Pending> underWay = new ArrayDeque<>();
  private byte[] part = {};
  private int filled;
  private int parts;
  private long sizeBytes;

  PartsOutput(BlockingStore calls, int partBytes, Maker maker) {
    this.calls = calls;
    this.partBytes = partBytes;
    this.maker = maker;
  }

  /** How many there are; all of them once it is closed. */
  int parts() {
    return parts;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    sizeBytes += length;
    int from = offset;
    int left = length;
    while (left > 0) {
      if (part.length == 0) {
        part = new byte[partBytes];
      }
      int piece = Math.min(left, partBytes - filled);
      System.arraycopy(bytes, from, part, filled, piece);
      filled += piece;
      from += piece;
      left -= piece;
      if (filled == partBytes) {
        put(part);
      }
    }
  }

  private void put(byte[] bytes) throws IOException {
    part = new byte[0];
    filled = 0;
    finish(UNDER_WAY_MAX - 1);
    underWay.add(calls.begin(maker.write(parts++, bytes)));
  }

  /** Waits until no more than so many are on their way. */
  private void finish(int left) throws IOException {
    while (underWay.size() > left) {
      ObjectResult unused = calls.finish(underWay.element());
      underWay.remove(); // not before: it may still arrive if this thread is interrupted
    }
  }

  /** Waits until nothing is on its way any more, whatever came of it: so that it can be deleted. */
  void settle() {
    for (BlockingStore.Pending begun = underWay.poll(); begun != null; begun = underWay.poll()) {
      ObjectResult unused = begun.answer().join(); // the store answers in time, whatever happens
    }
  }

  /** Writes what is left; all parts are stored on return. */
  @Override
  public void close() throws IOException {
    if (filled > 0) {
      put(Arrays.copyOf(part, filled));
    }
    finish(0);
  }
}
