// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static io.quorate.rocksdb.RocksStateTest.toBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.sim.machine.TestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a command that throws leaves no trace in a {@link RocksState}. */
final class RollbackTest {
  private static final byte ACCEPT = 0;
  private static final byte REJECT = 1;

  @TempDir private Path tempDir;
  private final TestContext context = new TestContext();

  /** Makes 100 random changes. A command consists of a seed and a verdict. */
  private record RandomWriter(RocksState state, int valueBytes)
      implements RocksStateMachine, AutoCloseable {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      Random random = new Random(command[0]);
      byte[] key = new byte[1];
      for (int i = 0; i < 100; i++) {
        key[0] = (byte) random.nextInt(60);
        byte[] value = new byte[valueBytes];
        value[0] = (byte) random.nextInt();
        if (random.nextInt(4) == 0) {
          state.delete(key);
        } else {
          state.put(key, value);
        }
      }
      if (command[1] == REJECT) {
        throw new CommandRejected("NO", "on purpose");
      }
      return command;
    }

    @Override
    public void close() {
      state.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "in place", "with a copy"})
  void rejectedCommandsChangeNothing(String audit) throws IOException {
    try (var writer = open("a", 1);
        var copy = open("copy", 1);
        var expected = open("b", 1)) {
      StateMachine machine =
          switch (audit) {
            case "in place" -> DeterminismAudit.inPlace(writer);
            case "with a copy" -> new DeterminismAudit(writer, () -> copy);
            default -> writer;
          };
      for (byte seed = 0; seed < 6; seed += 2) {
        reject(machine, seed);
        assertSame(writer, expected);
        context.apply(machine, new byte[] {(byte) (seed + 1), ACCEPT});
        context.apply(expected, new byte[] {(byte) (seed + 1), ACCEPT});
      }
      reject(machine, (byte) 9);

      // This may use a checkpoint, which must not contain the rejected writes either.
      writer.restore(new ByteArrayInputStream(toBytes(writer.capture())), 1);
      assertSame(writer, expected);
    }
  }

  @Test
  void commandMayChangeMoreThanTheUndoLogKeepsInMemory() throws IOException {
    try (var writer = open("a", (int) UndoLog.MEMORY_BYTES_MAX / 20)) {
      context.apply(writer, new byte[] {1, ACCEPT});
      byte[] before = toBytes(writer.capture());
      byte[] digest = writer.digest();

      reject(writer, (byte) 2);

      assertThat(writer.digest()).isEqualTo(digest);
      assertThat(Arrays.mismatch(toBytes(writer.capture()), before)).isEqualTo(-1);
    }
  }

  private RandomWriter open(String name, int valueBytes) {
    return new RandomWriter(RocksState.open(tempDir.resolve(name), 1 << 20, 0), valueBytes);
  }

  private void reject(StateMachine machine, byte seed) {
    assertThatThrownBy(() -> context.apply(machine, new byte[] {seed, REJECT}))
        .isInstanceOf(CommandRejected.class);
  }

  private static void assertSame(StateMachine actual, StateMachine expected) throws IOException {
    assertThat(actual.digest()).isEqualTo(expected.digest());
    assertThat(toBytes(actual.capture())).isEqualTo(toBytes(expected.capture()));
  }
}
