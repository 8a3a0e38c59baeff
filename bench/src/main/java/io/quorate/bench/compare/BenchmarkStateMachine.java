// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.locks.LockSupport;

/**
 * The state machine of the comparison. It keeps a counter per key, and per-client statistics that
 * reveal lost and duplicate commands.
 *
 * <p>A command is {@code client (4 bytes), key (4), number (8)} plus padding. Its result is the
 * counter's new value, 8 bytes. Each client's sequence numbers increase, but a command with an
 * unknown outcome may be applied after its successors. The state machine therefore tracks a window
 * of 64 numbers per client. A command is a duplicate if its number was already seen or is older
 * than the window.
 */
public final class BenchmarkStateMachine implements StateMachine {
  /** The size of a command in bytes, excluding padding. */
  public static final int COMMAND_BYTES = 16;

  private static final int CLIENT_BYTES = 24;
  private static final long OVERSLEEP_NANOS_MAX = 20_000_000;

  private final long[] values;
  private final long[] lastNumbers;
  private final long[] recent;
  private final long[] counts;
  private final long[] duplicates;
  private final long applyNanos;

  /** The time that is still to be waited. It is negative after a wait that took too long. */
  private long owedNanos;

  BenchmarkStateMachine(int keys, int clients, long applyNanos) {
    this.applyNanos = applyNanos;
    values = new long[keys];
    lastNumbers = new long[clients];
    recent = new long[clients];
    counts = new long[clients];
    duplicates = new long[clients];
  }

  /** Encodes a command, padded to {@code bytes}. */
  static byte[] command(int client, int key, long number, int bytes) {
    byte[] command = new byte[Math.max(COMMAND_BYTES, bytes)];
    Bytes.putInt(command, 0, client);
    Bytes.putInt(command, 4, key);
    Bytes.putLong(command, 8, number);
    return command;
  }

  /** Encodes the result of a command, or the value of a key. */
  public static byte[] encode(long value) {
    byte[] bytes = new byte[Long.BYTES];
    Bytes.putLong(bytes, 0, value);
    return bytes;
  }

  /** Returns the query for the 8-byte value of a key. */
  public static byte[] valueOf(int key) {
    byte[] query = new byte[4];
    Bytes.putInt(query, 0, key);
    return query;
  }

  /**
   * Returns a query for the per-client statistics. The result contains each client's last sequence
   * number, command count and duplicate count as 8-byte values.
   */
  public static byte[] clientStats() {
    return new byte[0];
  }

  /** Returns the number of commands in the result of {@link #clientStats}. */
  static long appliedCommands(byte[] clientStats) {
    long sum = 0;
    for (int offset = 0; offset < clientStats.length; offset += CLIENT_BYTES) {
      sum += Bytes.getLong(clientStats, offset + 8);
    }
    return sum;
  }

  @Override
  public String name() {
    return "quorate-compare-counters";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    return apply(command);
  }

  /** Applies a command for another library, which may run queries on other threads. */
  public synchronized byte[] applyLocked(byte[] command) {
    return apply(command);
  }

  /** Runs a query for another library. */
  public synchronized byte[] queryLocked(byte[] query) {
    return query(query);
  }

  byte[] apply(byte[] command) {
    awaitApplyTime();
    int client = Bytes.getInt(command, 0);
    int key = Bytes.getInt(command, 4);
    long number = Bytes.getLong(command, 8);
    if (isRepeated(client, number)) {
      duplicates[client]++;
    }
    counts[client]++;
    values[key]++;
    return encode(values[key]);
  }

  /** Waits without using the CPU, which the replicas share with the load generator. */
  private void awaitApplyTime() {
    owedNanos += applyNanos;
    while (owedNanos > 0) {
      long start = System.nanoTime();
      LockSupport.parkNanos(owedNanos);
      owedNanos = Math.max(-OVERSLEEP_NANOS_MAX, owedNanos - (System.nanoTime() - start));
    }
  }

  /**
   * Records a sequence number and returns true if it is a duplicate. Bit n of {@code recent}
   * represents the client's last number minus n.
   */
  private boolean isRepeated(int client, long number) {
    long ahead = number - lastNumbers[client];
    if (ahead > 0) {
      recent[client] = ahead >= Long.SIZE ? 1 : recent[client] << ahead | 1;
      lastNumbers[client] = number;
      return false;
    }
    if (-ahead >= Long.SIZE) {
      return true;
    }
    long bit = 1L << -ahead;
    boolean seen = (recent[client] & bit) != 0;
    recent[client] |= bit;
    return seen;
  }

  @Override
  public byte[] query(byte[] query) {
    if (query.length == 4) {
      return encode(values[Bytes.getInt(query, 0)]);
    }
    byte[] answer = new byte[counts.length * CLIENT_BYTES];
    for (int client = 0; client < counts.length; client++) {
      Bytes.putLong(answer, client * CLIENT_BYTES, lastNumbers[client]);
      Bytes.putLong(answer, client * CLIENT_BYTES + 8, counts[client]);
      Bytes.putLong(answer, client * CLIENT_BYTES + 16, duplicates[client]);
    }
    return answer;
  }

  @Override
  public SnapshotSource capture() {
    long[][] view = {
      values.clone(), lastNumbers.clone(), recent.clone(), counts.clone(), duplicates.clone()
    };
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      for (long[] numbers : view) {
        data.writeInt(numbers.length);
        for (long number : numbers) {
          data.writeLong(number);
        }
      }
      data.flush();
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    DataInputStream data = new DataInputStream(in);
    for (long[] numbers : new long[][] {values, lastNumbers, recent, counts, duplicates}) {
      int length = data.readInt();
      if (length != numbers.length) {
        throw new IOException("snapshot has " + length + " values, expected " + numbers.length);
      }
      for (int i = 0; i < length; i++) {
        numbers[i] = data.readLong();
      }
    }
  }
}
