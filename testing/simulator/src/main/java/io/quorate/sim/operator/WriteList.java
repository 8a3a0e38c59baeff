// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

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
  private final Runnable onApply;
  private final boolean reworded;
  private String writes = "";

  WriteList(Runnable onApply, boolean reworded) {
    this.reworded = reworded;
    this.onApply = onApply;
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
    writes += new String(command, StandardCharsets.UTF_8);
    context.publish(query(command));
    return (reworded ? writes + " " : writes).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] query(byte[] query) {
    return writes.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    byte[] bytes = query(new byte[0]);
    return out -> out.write(bytes);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    writes = new String(in.readAllBytes(), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return writes;
  }
}
