// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JdkShimsTest {
  private final Random random = new Random(1);

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void digestsAndChecksumsMatchJdk() throws Exception {
    for (int length = 0; length < 300; length++) {
      byte[] bytes = bytes(length);
      for (String name : List.of("SHA-256", "MD5")) {
        MessageDigest shim = MessageDigest.getInstance(name);
        shim.update(bytes, 0, length / 3);
        shim.update(bytes, length / 3, length - length / 3);
        assertThat(shim.digest())
            .isEqualTo(java.security.MessageDigest.getInstance(name).digest(bytes));
        assertThat(shim.digest(bytes)).as("again").isEqualTo(shim.digest(bytes));
      }
      CRC32C shim = new CRC32C();
      java.util.zip.CRC32C jdk = new java.util.zip.CRC32C();
      shim.update(bytes);
      jdk.update(bytes);
      assertThat(shim.getValue()).isEqualTo(jdk.getValue());
    }
  }

  @Test
  void randomNumbersMatchJdk() {
    SplittableRandom shim = new SplittableRandom(7);
    java.util.SplittableRandom jdk = new java.util.SplittableRandom(7);
    for (int i = 1; i < 5_000; i++) {
      int bound = random.nextInt(Integer.MAX_VALUE - 1) + 1;
      long large = bound * 3_000_000_007L;
      assertThat(shim.nextInt(bound)).isEqualTo(jdk.nextInt(bound));
      assertThat(shim.nextInt(-bound, bound)).isEqualTo(jdk.nextInt(-bound, bound));
      assertThat(shim.nextLong(large)).isEqualTo(jdk.nextLong(large));
      assertThat(shim.nextLong(-5, large)).isEqualTo(jdk.nextLong(-5, large));
      assertThat(shim.nextDouble()).isEqualTo(jdk.nextDouble());
      assertThat(shim.nextBoolean()).isEqualTo(jdk.nextBoolean());
    }
    byte[] one = new byte[21];
    byte[] two = new byte[21];
    shim.nextBytes(one);
    java.util.random.RandomGenerator plain = jdk::nextLong;
    plain.nextBytes(two);
    assertThat(one).isEqualTo(two);
  }

  /** Elements with equal priority must be removed in the same order as in the JDK. */
  @Test
  void priorityQueueBreaksTiesLikeJdk() {
    record Job(int rank, int number) {}
    Queue<Job> shim = new PriorityQueue<>((a, b) -> a.rank - b.rank);
    Queue<Job> jdk = new java.util.PriorityQueue<>((a, b) -> a.rank - b.rank);
    for (int i = 0; i < 20_000; i++) {
      Job job = new Job(random.nextInt(6), i);
      switch (random.nextInt(8)) {
        case 0, 1 -> assertThat(shim.poll()).isEqualTo(jdk.poll());
        case 2 -> {
          Job some = jdk.stream().skip(jdk.size() / 2).findFirst().orElse(job);
          assertThat(shim.remove(some)).isEqualTo(jdk.remove(some));
        }
        case 3 -> {
          int gone = i % 97;
          shim.removeIf(each -> each.number % 97 == gone);
          jdk.removeIf(each -> each.number % 97 == gone);
        }
        default -> {
          shim.add(job);
          jdk.add(job);
        }
      }
    }
    while (!jdk.isEmpty()) {
      assertThat(shim.poll()).isEqualTo(jdk.poll());
    }
  }

  /**
   * Callbacks run in reverse order of registration, but the dependent stages of each callback run
   * in order of registration.
   */
  @Test
  void callbackOrderMatchesJdk() {
    List<String> shim = new ArrayList<>();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      String name = "a" + i;
      CompletableFuture<Integer> next = first.thenApply(value -> recordCall(shim, name, value));
      for (int k = 0; k < 3; k++) {
        String below = name + k;
        var _ = next.thenAccept(value -> recordCall(shim, below, value));
      }
    }
    first.complete(1);

    List<String> jdk = new ArrayList<>();
    java.util.concurrent.CompletableFuture<Integer> root =
        new java.util.concurrent.CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      String name = "a" + i;
      java.util.concurrent.CompletableFuture<Integer> next =
          root.thenApply(value -> recordCall(jdk, name, value));
      for (int k = 0; k < 3; k++) {
        String below = name + k;
        var _ = next.thenAccept(value -> recordCall(jdk, below, value));
      }
    }
    root.complete(1);
    assertThat(shim).hasSize(12).isEqualTo(jdk);
  }

  private static int recordCall(List<String> calls, String what, int value) {
    calls.add(what);
    return value;
  }

  @Test
  void polyfillsMatchJdk() {
    for (String text : List.of("", "a", "a\n", "a\r\nb", "\n\nb\n", "a\rb")) {
      assertThat(JdkPolyfills.lines(text)).isEqualTo(text.lines().toList());
    }
    assertThat(JdkPolyfills.parseUnsignedLong("ffffffffffffffff", 16)).isEqualTo(-1);
    assertThat(JdkPolyfills.replaceAll("a\r\nb\nc", "\\R", " ")).isEqualTo("a b c");
  }
}
