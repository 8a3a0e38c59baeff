// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.ByteWriter;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.workload.LoadProfile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A state machine that appends each command to a text, and returns and publishes the whole text. An
 * upgrade is a write too, so that it must have the same position on all replicas.
 */
final class WriteList implements StateMachine {
  /** Distinguishes commands, queries and events from those of a user's state machine. */
  private static final byte[] PREFIX = "\0quorate\0".getBytes(StandardCharsets.UTF_8);

  private final SimCluster cluster;
  private final NodeId machine;
  private final LoadProfile profile;
  private final boolean reworded;
  private final int codeVersion;
  private int stateVersion = 1;
  private String writes = "";

  WriteList(
      SimCluster cluster, NodeId machine, LoadProfile profile, boolean reworded, int version) {
    this.cluster = cluster;
    this.machine = machine;
    this.profile = profile;
    this.reworded = reworded;
    codeVersion = version;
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
  public int version() {
    return codeVersion;
  }

  @Override
  public int snapshotVersion() {
    return stateVersion;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    checkVersion(fromVersion);
    stateVersion = context.version();
    cluster.deployments().onActivated(machine, context.index(), stateVersion);
    append("v" + stateVersion + ",", context);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    profile.onApply(machine);
    checkVersion(context.version());
    append(decode(command), context);
    return (reworded ? writes + " " : writes).getBytes(StandardCharsets.UTF_8);
  }

  private void append(String write, ApplyContext context) {
    writes += write;
    context.publish(encode(writes));
  }

  private void checkVersion(int active) {
    if (active != stateVersion || active > codeVersion) {
      cluster
          .world()
          .fail(
              "a replica runs the wrong version: %s has code of version %s and a state of version %s, but version %s is active"
                  .formatted(machine, codeVersion, stateVersion, active));
    }
  }

  @Override
  public byte[] query(byte[] query) {
    return writes.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    byte[] bytes = query(new byte[0]);
    int version = stateVersion;
    return out -> {
      new DataOutputStream(out).writeInt(version);
      new DataOutputStream(out).writeInt(bytes.length);
      out.write(bytes);
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    stateVersion = new DataInputStream(in).readInt();
    writes = new String(in.readNBytes(new DataInputStream(in).readInt()), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return writes;
  }
}
