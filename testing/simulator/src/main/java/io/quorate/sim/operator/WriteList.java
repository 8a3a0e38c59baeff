// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.log.ByteWriter;
import java.io.DataOutputStream;
import java.io.DataInputStream;
import java.util.Arrays;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * A state machine that appends each command to a text, and returns and publishes the whole text.
 */
final class WriteList implements StateMachine {
  /** Distinguishes commands, queries and events from those of a user's state machine. */
  private static final byte[] PREFIX = "\0quorate\0".getBytes(StandardCharsets.UTF_8);

  private final Runnable onApply;
  private final boolean reworded;
  private String writes = "";

  WriteList(Runnable onApply, boolean reworded) {
    this.reworded = reworded;
    this.onApply = onApply;
  }

  /** Encodes a command, a query or an event. */
  static byte[] encode(String text) {
    return new ByteWriter().putRaw(PREFIX).putRaw(text.getBytes(StandardCharsets.UTF_8)).toBytes();
  }

  static String decode(byte[] bytes) {
    return new String(bytes, PREFIX.length, bytes.length - PREFIX.length, StandardCharsets.UTF_8);
  }

  /** Returns true for a result of {@link #encode}. */
  static boolean isOwn(byte[] bytes) {
    return Arrays.equals(bytes, 0, Math.min(bytes.length, PREFIX.length), PREFIX, 0, PREFIX.length);
  }

  /** Returns true if a state has exactly one more write than the previous one. */
  static boolean follows(String previous, String state) {
    return state.startsWith(previous)
        && state.substring(previous.length()).matches("[^,\\]]+[,\\]]");
  }

  /** Returns the state that a result reports. */
  static String stateIn(byte[] result) {
    return new String(result, StandardCharsets.UTF_8).strip();
  }

  @Override
  public String name() {
    return "writes";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    onApply.run();
    writes += decode(command);
    context.publish(encode(writes));
    return (reworded ? writes + " " : writes).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] query(byte[] query) {
    return writes.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    byte[] bytes = query(new byte[0]);
    return out -> {
      new DataOutputStream(out).writeInt(bytes.length);
      out.write(bytes);
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    writes = new String(in.readNBytes(new DataInputStream(in).readInt()), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return writes;
  }
}
