// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;

/**
 * A counter that publishes an event and emits an effect for each increment. A test controls it from
 * any process by creating marker files in a shared directory.
 */
public class PausableCounter implements StateMachine {
  /** The line that {@link #main} prints once its replica runs. */
  static final String STARTED = "the counter has started";

  /** Snapshots block while this file exists. */
  static final String PAUSE_SNAPSHOTS = "pause-snapshots";

  /** Snapshots fail while this file exists. */
  static final String FAIL_SNAPSHOTS = "fail-snapshots";

  /** Commands block on a replica while a file with this prefix and the replica's name exists. */
  static final String PAUSE_COMMANDS = "pause-commands-";

  /**
   * The file to which the effect handler appends the counter value and the idempotency key on each
   * attempt.
   */
  static final String EFFECTS = "effects";

  private final Path directory;
  private final String node;
  private long count;

  PausableCounter(Path directory, String node) {
    this.directory = directory;
    this.node = node;
  }

  /** Runs a replica until it is killed. The arguments are the configuration file and the node. */
  public static void main(String[] args) throws InterruptedException {
    var _ = start(Path.of(args[0]), args[1]);
    System.out.println(STARTED);
    new CountDownLatch(1).await();
  }

  /** Starts a replica that looks for marker files next to its configuration file. */
  static QuorateNode start(Path config, String node) {
    var machine = new PausableCounter(config.resolveSibling("."), node);
    return QuorateNode.builder(QuorateConfig.load(config, NodeId.of(node)), machine)
        .effects(
            "record",
            (payload, attempt) -> {
              Files.writeString(
                  config.resolveSibling(EFFECTS),
                  decode(payload) + " " + attempt.key() + "\n",
                  StandardOpenOption.CREATE,
                  StandardOpenOption.APPEND);
              return null;
            })
        .start();
  }

  static long decode(byte[] value) {
    return Long.parseLong(new String(value, StandardCharsets.UTF_8));
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    awaitRemoval(PAUSE_COMMANDS + node);
    count++;
    byte[] value = query(command);
    context.publish(value);
    context.emit(Effect.of("record", value));
    return value;
  }

  @Override
  public byte[] query(byte[] query) {
    return Long.toString(count).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    byte[] value = query(new byte[0]);
    return out -> {
      awaitRemoval(PAUSE_SNAPSHOTS);
      if (Files.exists(directory.resolve(FAIL_SNAPSHOTS))) {
        throw new IOException("injected failure");
      }
      out.write(value);
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    count = decode(in.readAllBytes());
  }

  private void awaitRemoval(String marker) {
    Path file = directory.resolve(marker);
    if (Files.exists(file)) {
      System.out.println("blocked by " + marker);
      Await.until(() -> !Files.exists(file), () -> file + " was not removed");
    }
  }

  /** Creates a marker file. */
  static void mark(Path file) {
    try {
      Files.createFile(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
