// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that the streaming methods of a codec agree with those for arrays. */
class StreamingCodecTest {
  sealed interface Value {}

  record Leaf(String text, byte[] bytes, long[] numbers, Optional<Double> ratio) implements Value {}

  record Sequence(List<Value> values) implements Value {}

  record Group(Set<Value> values) implements Value {}

  record Table(Map<Value, Value> rows, SortedMap<String, Long> counts) implements Value {}

  record Names(List<String> names) {}

  record NamesAndMore(List<String> names, Value more) {}

  record Files(SortedMap<Integer, Map<String, byte[]>> directories) {}

  private static final Codec<Value> VALUES = Codec.of(Value.class);

  @Test
  void bothFormsHaveTheSameBytes() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Value value = value(random, 3);
      byte[] bytes = VALUES.encode(value);

      assertThat(streamed(VALUES, value)).as("seed %d", seed).isEqualTo(bytes);
      assertThat(VALUES.encode(VALUES.decodeFrom(inPieces(bytes, random))))
          .as("seed %d", seed)
          .isEqualTo(bytes);
    }
  }

  @Test
  void bothFormsRefuseTheSameBytes() throws Exception {
    int refused = 0;
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      var value = new NamesAndMore(List.of(text(random)), value(random, 2));
      byte[] bytes = damaged(Codec.of(NamesAndMore.class).encode(value), random);

      refused += assertSameOutcome(Codec.of(NamesAndMore.class), bytes, seed) ? 0 : 1;
      assertSameOutcome(Codec.lenient(Names.class), bytes, seed);
    }
    assertThat(refused).isBetween(500, 990);
  }

  @Test
  void bothFormsRefuseTheSameValues() {
    String name = "x".repeat(1000);
    Value deep = leaf("");
    for (int i = 0; i < 100; i++) {
      deep = new Table(Map.of(leaf(""), deep), new TreeMap<>());
    }
    Map<String, Value> problems =
        Map.of(
            "the same encoding", new Group(Set.of(leaf(name), leaf(name))),
            "unpaired surrogate", new Table(Map.of(leaf(""), leaf("\ud800")), new TreeMap<>()),
            "nesting depth", deep);

    problems.forEach((message, value) -> {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> VALUES.encode(value))
          .withMessageContaining(message);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> streamed(VALUES, value))
          .withMessageContaining(message);
    });
  }

  @Test
  void lengthWithoutContentAllocatesNothing() {
    for (String components : List.of("7a7fffffff", "605a7fffffff", "60409a7fffffff")) {
      byte[] bytes = HexFormat.of().parseHex("84" + components);

      assertThatIllegalArgumentException()
          .isThrownBy(() -> Codec.of(Leaf.class).decodeFrom(new ByteArrayInputStream(bytes)))
          .withMessageEndingWith("of length 2147483647 exceeds the remaining 0 bytes");
    }
  }

  @Test
  void writesMoreThanAnArrayCanHold() throws IOException {
    Map<String, byte[]> directory = Map.of("file", new byte[1 << 20]);
    var files = new Files(new TreeMap<>());
    for (int i = 0; i < 2100; i++) {
      files.directories().put(i, directory);
    }
    AtomicLong written = new AtomicLong();

    Codec.of(Files.class)
        .encodeTo(
            files,
            new ByteArrayOutputStream() {
              @Override
              public synchronized void write(byte[] bytes, int offset, int length) {
                written.addAndGet(length);
              }
            });

    assertThat(written).hasValueGreaterThan(2100L << 20);
  }

  @Test
  void readsMoreThanAnArrayCanHold() throws IOException {
    // An unknown component, which is a list of 2,100 byte strings of 1 MiB.
    byte[] file = Arrays.copyOf(HexFormat.of().parseHex("5a00100000"), 5 + (1 << 20));
    List<InputStream> parts = new ArrayList<>();
    parts.add(new ByteArrayInputStream(HexFormat.of().parseHex("82816161990834")));
    for (int i = 0; i < 2100; i++) {
      parts.add(new ByteArrayInputStream(file));
    }
    var in = new SequenceInputStream(Collections.enumeration(parts));

    assertThat(Codec.lenient(Names.class).decodeFrom(in).names()).containsExactly("a");
  }

  @Test
  void failuresOfTheStreamAreNotReportedAsBadInput() throws IOException {
    OutputStream out = OutputStream.nullOutputStream();
    InputStream in = InputStream.nullInputStream();
    out.close();
    in.close();

    assertThatThrownBy(() -> VALUES.encodeTo(leaf("x".repeat(20_000)), out))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> VALUES.decodeFrom(in)).isInstanceOf(IOException.class);
  }

  @Test
  void otherCodecsUseTheirArrays() throws IOException {
    Codec<String> codec = Codec.of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));

    assertThat(codec.decodeFrom(new ByteArrayInputStream(streamed(codec, "ann")))).isEqualTo("ann");
  }

  /** Returns whether the bytes were accepted. */
  private static <T> boolean assertSameOutcome(Codec<T> codec, byte[] bytes, int seed)
      throws Exception {
    Optional<String> expected = outcome(codec, () -> codec.decode(bytes));
    assertThat(outcome(codec, () -> codec.decodeFrom(inPieces(bytes, new Random(seed)))))
        .as("seed %d", seed)
        .isEqualTo(expected);
    return expected.isPresent();
  }

  private static <T> Optional<String> outcome(Codec<T> codec, Callable<T> decode) throws Exception {
    try {
      return Optional.of(HexFormat.of().formatHex(codec.encode(decode.call())));
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  private static <T> byte[] streamed(Codec<T> codec, T value) throws IOException {
    var out = new ByteArrayOutputStream();
    codec.encodeTo(value, out);
    return out.toByteArray();
  }

  private static InputStream inPieces(byte[] bytes, Random random) {
    return new ByteArrayInputStream(bytes) {
      @Override
      public synchronized int read(byte[] into, int offset, int length) {
        return super.read(into, offset, Math.min(length, 1 + size(random)));
      }
    };
  }

  private static byte[] damaged(byte[] bytes, Random random) {
    if (random.nextInt(4) == 0) {
      return Arrays.copyOf(bytes, random.nextInt(bytes.length + 3));
    }
    int position = random.nextInt(Math.min(bytes.length, random.nextBoolean() ? 40 : 4000));
    bytes[position] = (byte) random.nextInt();
    return bytes;
  }

  private static Value value(Random random, int depth) {
    List<Value> children = new ArrayList<>();
    for (int i = depth == 0 ? 0 : random.nextInt(5); i > 0; i--) {
      children.add(value(random, depth - 1));
    }
    if (children.isEmpty()) {
      byte[] bytes = new byte[size(random)];
      random.nextBytes(bytes);
      long[] numbers = random.longs(size(random) / 4).map(each -> each >> (each & 63)).toArray();
      return new Leaf(text(random), bytes, numbers, Optional.of(random.nextDouble()));
    }
    return switch (random.nextInt(3)) {
      case 0 -> new Sequence(children);
      case 1 -> new Group(new HashSet<>(children));
      default -> {
        var table = new Table(new HashMap<>(), new TreeMap<>());
        for (Value child : children) {
          table.rows().put(value(random, depth - 1), child);
          table.counts().put(text(random), random.nextLong());
        }
        yield table;
      }
    };
  }

  private static Leaf leaf(String text) {
    return new Leaf(text, new byte[0], new long[0], Optional.empty());
  }

  /** Half of the texts differ only after a long common prefix. */
  private static String text(Random random) {
    return "ü".repeat(random.nextBoolean() ? 200 : size(random)) + random.nextInt(10);
  }

  private static int size(Random random) {
    return random.nextInt(random.nextInt(30) == 0 ? 20_000 : 30);
  }
}
