// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** A minimal state machine that counts commands and returns the count as 8 bytes. */
final class CountingStateMachine implements StateMachine {
  private long count;

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    count++;
    return encode(count);
  }

  @Override
  public byte[] query(byte[] query) {
    return encode(count);
  }

  @Override
  public SnapshotSource capture() {
    byte[] captured = encode(count);
    return out -> out.write(captured);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    byte[] written = in.readAllBytes();
    if (written.length != Long.BYTES) {
      throw new EOFException("truncated snapshot: expected 8 bytes, got " + written.length);
    }
    count = Bytes.getLong(written, 0);
  }

  private static byte[] encode(long value) {
    byte[] bytes = new byte[Long.BYTES];
    Bytes.putLong(bytes, 0, value);
    return bytes;
  }
}
