// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every correct way to write and read a snapshot works, and that mistakes fail. */
class SnapshotCallsTest {
  private static final int ZIP_ENTRIES = 3;
  private static final AtomicInteger ZIPS_WRITTEN = new AtomicInteger();

  private interface Writer {
    void write(List<Long> state, OutputStream out) throws IOException;
  }

  private interface Reader {
    void read(List<Long> state, InputStream in) throws Exception;
  }

  private record Numbers(List<Long> state, Writer writer, Reader reader) implements StateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return command;
    }

    @Override
    public SnapshotSource capture() {
      return out -> writer.write(new ArrayList<>(state), out);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      state.clear();
      try {
        reader.read(state, in);
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }

  private static void writeAll(List<Long> state, OutputStream out) throws IOException {
    for (long number : state) {
      new DataOutputStream(out).writeLong(number);
    }
  }

  private static void writeCounted(List<Long> state, OutputStream out) throws IOException {
    new DataOutputStream(out).writeInt(state.size());
    writeAll(state, out);
  }

  private static void writeShuffled(List<Long> state, OutputStream out) throws IOException {
    Collections.shuffle(state, new Random(state.size()));
    try (out) {
      writeCounted(state, out);
    }
  }

  private static void read(List<Long> state, InputStream in, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      state.add(new DataInputStream(in).readLong());
    }
  }

  private static void readCounted(List<Long> state, InputStream in) throws IOException {
    read(state, in, new DataInputStream(in).readInt());
  }

  private static void readAvailable(List<Long> state, InputStream in) throws IOException {
    while (in.available() > 0) {
      read(state, in, 1);
    }
  }

  /** Writes empty files, and the state in the last one. The time differs in each snapshot. */
  private static void writeZip(List<Long> state, OutputStream out) throws IOException {
    long time = 1_700_000_000_000L + 2000L * ZIPS_WRITTEN.incrementAndGet();
    try (var zip = new ZipOutputStream(out)) {
      for (int i = 1; i <= ZIP_ENTRIES; i++) {
        var entry = new ZipEntry("file" + i);
        entry.setTime(time);
        zip.putNextEntry(entry);
        writeCounted(i == ZIP_ENTRIES ? state : List.of(), zip);
      }
    }
  }

  private static void readZip(List<Long> state, InputStream in, int entries) throws IOException {
    var zip = new ZipInputStream(in);
    for (int i = 0; i < entries; i++) {
      assertThat(zip.getNextEntry()).isNotNull();
      readCounted(state, zip);
    }
  }

  private static Arguments code(String name, Writer writer, Reader reader) {
    return argumentSet(name, writer, reader);
  }

  static Stream<Arguments> correctCode() {
    return Stream.of(
        code("loop on available()", SnapshotCallsTest::writeAll, SnapshotCallsTest::readAvailable),
        code(
            "buffered loop on available()",
            SnapshotCallsTest::writeAll,
            (state, in) -> readAvailable(state, new BufferedInputStream(in, 16))),
        code(
            "one read of available() bytes",
            SnapshotCallsTest::writeAll,
            (state, in) -> {
              ByteBuffer all = ByteBuffer.allocate(in.available());
              assertThat(in.read(all.array())).isEqualTo(all.capacity());
              while (all.hasRemaining()) {
                state.add(all.getLong());
              }
            }),
        code(
            "loop on ready()",
            (state, out) -> state.forEach(new PrintStream(out, false, UTF_8)::println),
            (state, in) -> {
              var lines = new BufferedReader(new InputStreamReader(in, UTF_8));
              while (lines.ready()) {
                state.add(Long.valueOf(lines.readLine()));
              }
            }),
        code(
            "final newline after another order",
            (state, out) -> {
              writeCounted(state.reversed(), out);
              out.write('\n');
            },
            SnapshotCallsTest::readCounted),
        code(
            "gzip in another order",
            (state, out) -> writeShuffled(state, new GZIPOutputStream(out)),
            (state, in) -> readCounted(state, new GZIPInputStream(in))),
        code(
            "deflate in another order",
            (state, out) -> writeShuffled(state, new DeflaterOutputStream(out)),
            (state, in) -> readCounted(state, new InflaterInputStream(in))),
        code(
            "zip directory",
            (state, out) -> {
              try (var zip = new ZipOutputStream(out)) {
                var entry = new ZipEntry("state");
                entry.setTime(0);
                zip.putNextEntry(entry);
                writeCounted(state, zip);
              }
            },
            (state, in) -> {
              try (var zip = new ZipInputStream(in)) {
                assertThat(zip.getNextEntry()).isNotNull();
                readCounted(state, zip);
              }
            }),
        code(
            "zip directory with other times and another order",
            (state, out) -> {
              Collections.shuffle(state, new Random(state.size()));
              writeZip(state, out);
            },
            (state, in) -> readZip(state, in, ZIP_ENTRIES)),
        code(
            "object stream with a final reset",
            (state, out) -> {
              try (var objects = new ObjectOutputStream(out)) {
                objects.writeObject(state);
                objects.reset();
              }
            },
            (state, in) ->
                ((List<?>) new ObjectInputStream(in).readObject())
                    .forEach(number -> state.add((Long) number))),
        code(
            "data that is skipped on purpose",
            (state, out) -> {
              writeCounted(state, out);
              out.write(new byte[TrailerCheck.BYTES_MAX + 1]);
            },
            (state, in) -> {
              readCounted(state, in);
              assertThat(in.skip(Long.MAX_VALUE)).isEqualTo(TrailerCheck.BYTES_MAX + 1);
              assertThat(in.read()).isEqualTo(-1);
            }));
  }

  /** The sizes make the compressed data end at every distance from a full buffer. */
  @ParameterizedTest
  @MethodSource
  void correctCode(Writer writer, Reader reader) throws IOException {
    for (int size = 0; size < 400; size++) {
      List<Long> state = numbers(size);
      List<Long> restored = roundTrip(state, writer, reader);
      assertThat(restored.stream().sorted().toList()).isEqualTo(state.stream().sorted().toList());
    }
  }

  static Stream<Arguments> unreadData() {
    return Stream.of(
        code("reads nothing", SnapshotCallsTest::writeAll, (state, in) -> {}),
        code("reads half", SnapshotCallsTest::writeAll, (state, in) -> read(state, in, 100)),
        code(
            "drops the last item",
            SnapshotCallsTest::writeCounted,
            (state, in) -> read(state, in, new DataInputStream(in).readInt() - 1)),
        code(
            "drops the last file of a zip",
            SnapshotCallsTest::writeZip,
            (state, in) -> readZip(state, in, ZIP_ENTRIES - 1)),
        code(
            "drops one of many equal items",
            (state, out) -> writeAll(Collections.nCopies(state.size(), 7L), out),
            (state, in) -> read(state, in, 199)),
        code(
            "forgets a field after a read that looks like a buffer's",
            (state, out) -> {
              out.write(new byte[1024]);
              out.write(state.size());
            },
            (state, in) -> new DataInputStream(in).readFully(new byte[1024])),
        code(
            "leaves more than any trailer",
            (state, out) -> out.write(new byte[TrailerCheck.BYTES_MAX + 1]),
            (state, in) -> {}));
  }

  @ParameterizedTest
  @MethodSource
  void unreadData(Writer writer, Reader reader) {
    assertThatThrownBy(() -> roundTrip(numbers(200), writer, reader))
        .isInstanceOf(RestoreFailedException.class)
        .hasMessageContainingAll("bytes unread", "in.skip(Long.MAX_VALUE)");
  }

  @Test
  void hiddenWriteErrorIsThrownAndEndsTheStream() {
    IOException full = new IOException("no space");
    AtomicInteger writes = new AtomicInteger();
    OutputStream disk =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            if (writes.incrementAndGet() == 2) {
              throw full;
            }
          }
        };
    SnapshotSource view =
        capture((state, out) -> state.forEach(new PrintStream(out, false, UTF_8)::println));

    assertThatThrownBy(() -> view.writeTo(disk)).isSameAs(full);
    assertThat(writes).hasValue(2);
  }

  @Test
  void hiddenWriteAfterCloseFailsTheSnapshot() {
    SnapshotSource view =
        capture((state, out) -> {
          out.close();
          new PrintStream(out, false, UTF_8).println("lost");
        });

    assertThatThrownBy(() -> view.writeTo(new ByteArrayOutputStream()))
        .isInstanceOf(SnapshotFailedException.class)
        .hasMessageContaining("wrote to a stream that it had closed");
  }

  @Test
  void hiddenReadErrorIsThrown() {
    IOException damage = new IOException("bad sector");
    InputStream disk =
        new SequenceInputStream(
            new ByteArrayInputStream(new byte[8]),
            new InputStream() {
              @Override
              public int read() throws IOException {
                throw damage;
              }
            });
    Reader untilError =
        (state, in) -> assertThatThrownBy(() -> readAvailable(state, in)).isSameAs(damage);

    assertThatThrownBy(() -> calls(untilError).restore(disk, 16, 1)).isSameAs(damage);
  }

  @Test
  void onlyAFailedDiskIsBlamedForAFailedRestore() {
    StorageFault fault = new StorageFault("RocksDB failed");
    Reader failedDisk =
        (state, in) -> {
          throw new IOError(fault);
        };
    InputStream empty = InputStream.nullInputStream();

    assertThatThrownBy(() -> calls(failedDisk).restore(empty, 0, 1)).isSameAs(fault);
    assertThatThrownBy(() -> calls(SnapshotCallsTest::readCounted).restore(empty, 0, 1))
        .isInstanceOf(RestoreFailedException.class)
        .hasMessageContaining("EOFException");
  }

  @Test
  void interruptDoesNotCloseTheUnderlyingChannel(@TempDir Path directory) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            directory.resolve("state"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      capture(
              (state, out) -> {
                Thread.currentThread().interrupt();
                writeAll(state, out);
              })
          .writeTo(Channels.newOutputStream(file));
      calls(
              (state, in) -> {
                Thread.currentThread().interrupt();
                readAvailable(state, in);
                assertThat(state).isEqualTo(numbers(3));
              })
          .restore(Channels.newInputStream(file.position(0)), file.size(), 1);

      assertThat(file.size()).isEqualTo(24);
    }
  }

  @Test
  void viewThatIsClosedDuringAWriteFailsIt() {
    SnapshotSource[] view = new SnapshotSource[1];
    view[0] = capture((state, out) -> view[0].close());

    assertThatThrownBy(() -> view[0].writeTo(new ByteArrayOutputStream()))
        .hasMessage("the snapshot was abandoned");
  }

  private static SnapshotSource capture(Writer writer) {
    return new SnapshotCalls(new Numbers(numbers(3), writer, (state, in) -> {})).capture();
  }

  private static SnapshotCalls calls(Reader reader) {
    return new SnapshotCalls(new Numbers(numbers(0), SnapshotCallsTest::writeAll, reader));
  }

  private static List<Long> numbers(int size) {
    return new ArrayList<>(new Random(size).longs(size, 0, 1L << 50).boxed().toList());
  }

  private static List<Long> roundTrip(List<Long> state, Writer writer, Reader reader)
      throws IOException {
    byte[] bytes =
        InMemorySnapshots.write(new SnapshotCalls(new Numbers(state, writer, reader)).capture());
    Numbers restored = new Numbers(new ArrayList<>(), writer, reader);
    InMemorySnapshots.restore(restored, bytes, 0, 1);
    return restored.state();
  }
}
