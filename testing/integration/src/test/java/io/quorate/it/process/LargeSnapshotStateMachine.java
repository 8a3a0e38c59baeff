// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A counter whose snapshots are padded with N MiB of pseudorandom data after the command {@code
 * grow N}. The padding is never held in memory, so the memory use of the process reflects only the
 * replica's overhead.
 */
public final class LargeSnapshotStateMachine implements StateMachine {
  private static final int BLOCK_BYTES = 1 << 20;

  private long count;
  private int blocks;

  @Override
  public String name() {
    return "bulk";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String text = new String(command, StandardCharsets.UTF_8);
    if (text.startsWith("grow ")) {
      blocks = Integer.parseInt(text.substring(5));
    }
    count++;
    return query(new byte[0]);
  }

  @Override
  public byte[] query(byte[] query) {
    return (count + " " + blocks).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    long capturedCount = count;
    int capturedBlocks = blocks;
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeLong(capturedCount);
      data.writeInt(capturedBlocks);
      for (int block = 0; block < capturedBlocks; block++) {
        data.write(randomBlock(block));
      }
      data.flush();
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    DataInputStream data = new DataInputStream(in);
    count = data.readLong();
    blocks = data.readInt();
    for (int block = 0; block < blocks; block++) {
      if (!Arrays.equals(data.readNBytes(BLOCK_BYTES), randomBlock(block))) {
        throw new IOException("block " + block + " has unexpected content");
      }
    }
  }

  private static byte[] randomBlock(int block) {
    byte[] bytes = new byte[BLOCK_BYTES];
    new SplittableRandom(block).nextBytes(bytes);
    return bytes;
  }
}
