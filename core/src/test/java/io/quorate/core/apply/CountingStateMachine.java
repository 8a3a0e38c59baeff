// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts commands by their text. It also hashes all context values, so two instances are equal only
 * if they saw the same contexts.
 *
 * <p>{@code reject:m} is rejected, {@code damaged} fails in its storage, {@code throw:m} throws an
 * exception, {@code error} throws an Error, {@code null} returns null, {@code big:n} returns n
 * bytes, and {@code context} returns the index, epoch and time. Any other command returns its count
 * in decimal.
 */
final class CountingStateMachine implements StateMachine {
  private final String name;
  private final int version;
  private TreeMap<String, Long> counts = new TreeMap<>();
  private long contextHash;
  int restoredVersion;
  int sourcesOpen;

  CountingStateMachine() {
    this("tally", 1);
  }

  CountingStateMachine(String name, int version) {
    this.name = name;
    this.version = version;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int version() {
    return version;
  }

  long count(String word) {
    return counts.getOrDefault(word, 0L);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String text = new String(command, StandardCharsets.UTF_8);
    long count = counts.merge(text, 1L, Long::sum);
    contextHash = contextHash * 31 + context.index();
    contextHash = contextHash * 31 + context.epoch();
    contextHash = contextHash * 31 + context.timeNanos();
    contextHash = contextHash * 31 + context.random().nextLong();
    if (text.startsWith("reject:")) {
      throw new CommandRejected("SOLD_OUT", text.substring(7));
    }
    if (text.equals("damaged")) {
      throw new IllegalStateException(new IOError(new StorageFault("bad block")));
    }
    if (text.startsWith("throw:")) {
      throw new IllegalStateException(text.substring(6));
    }
    if (text.equals("error")) {
      throw new AssertionError("the disk of the state machine is full");
    }
    if (text.equals("context")) {
      return bytes(context.index() + " " + context.epoch() + " " + context.timeNanos());
    }
    if (text.startsWith("big:")) {
      return new byte[Integer.parseInt(text.substring(4))];
    }
    return text.equals("null") ? nullResult() : bytes(Long.toString(count));
  }

  @SuppressWarnings("NullAway") // Simulates user code that returns null.
  private static byte[] nullResult() {
    return null;
  }

  @Override
  public byte[] query(byte[] query) {
    String text = new String(query, StandardCharsets.UTF_8);
    if (text.startsWith("throw:")) {
      throw new IllegalStateException(text.substring(6));
    }
    return bytes(Long.toString(count(text)));
  }

  @Override
  public SnapshotSource capture() {
    var captured = new TreeMap<>(counts);
    long capturedContexts = contextHash;
    sourcesOpen++;
    return new SnapshotSource() {
      @Override
      public void writeTo(java.io.OutputStream out) throws IOException {
        var data = new DataOutputStream(out);
        data.writeLong(capturedContexts);
        data.writeInt(captured.size());
        for (Map.Entry<String, Long> each : captured.entrySet()) {
          data.writeUTF(each.getKey());
          data.writeLong(each.getValue());
        }
        data.flush();
      }

      @Override
      public void close() {
        sourcesOpen--;
      }
    };
  }

  @Override
  public void restore(InputStream in, int writtenVersion) throws IOException {
    restoredVersion = writtenVersion;
    var data = new DataInputStream(in);
    contextHash = data.readLong();
    var restored = new TreeMap<String, Long>();
    for (int left = data.readInt(); left > 0; left--) {
      restored.put(data.readUTF(), data.readLong());
    }
    counts = restored;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CountingStateMachine that
        && counts.equals(that.counts)
        && contextHash == that.contextHash;
  }

  @Override
  public int hashCode() {
    return counts.hashCode();
  }

  @Override
  public String toString() {
    return counts + " " + Long.toHexString(contextHash);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
