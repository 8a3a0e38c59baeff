// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class StandInsTest {
  private final Random random = new Random(1);

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void digestsAndChecksumsAreThoseOfTheJdk() throws Exception {
    for (int length = 0; length < 300; length++) {
      byte[] bytes = bytes(length);
      for (String name : List.of("SHA-256", "MD5")) {
        MessageDigest own = MessageDigest.getInstance(name);
        own.update(bytes, 0, length / 3);
        own.update(bytes, length / 3, length - length / 3);
        assertThat(own.digest())
            .isEqualTo(java.security.MessageDigest.getInstance(name).digest(bytes));
        assertThat(own.digest(bytes)).as("again").isEqualTo(own.digest(bytes));
      }
      CRC32C own = new CRC32C();
      java.util.zip.CRC32C other = new java.util.zip.CRC32C();
      own.update(bytes);
      other.update(bytes);
      assertThat(own.getValue()).isEqualTo(other.getValue());
    }
  }

  @Test
  void randomNumbersAreThoseOfTheJdk() {
    SplittableRandom own = new SplittableRandom(7);
    java.util.SplittableRandom other = new java.util.SplittableRandom(7);
    for (int i = 1; i < 5_000; i++) {
      int bound = random.nextInt(Integer.MAX_VALUE - 1) + 1;
      long large = bound * 3_000_000_007L;
      assertThat(own.nextInt(bound)).isEqualTo(other.nextInt(bound));
      assertThat(own.nextInt(-bound, bound)).isEqualTo(other.nextInt(-bound, bound));
      assertThat(own.nextLong(large)).isEqualTo(other.nextLong(large));
      assertThat(own.nextLong(-5, large)).isEqualTo(other.nextLong(-5, large));
      assertThat(own.nextDouble()).isEqualTo(other.nextDouble());
      assertThat(own.nextBoolean()).isEqualTo(other.nextBoolean());
    }
    byte[] one = new byte[21];
    byte[] two = new byte[21];
    own.nextBytes(one);
    java.util.random.RandomGenerator plain = other::nextLong;
    plain.nextBytes(two);
    assertThat(one).isEqualTo(two);
  }

  /** Elements with equal priority must be removed in the same order as in the JDK. */
  @Test
  void aHeapGivesEqualsInTheOrderOfTheJdk() {
    record Job(int rank, int number) {}
    Queue<Job> own = new PriorityQueue<>((a, b) -> a.rank - b.rank);
    Queue<Job> other = new java.util.PriorityQueue<>((a, b) -> a.rank - b.rank);
    for (int i = 0; i < 20_000; i++) {
      Job job = new Job(random.nextInt(6), i);
      switch (random.nextInt(8)) {
        case 0, 1 -> assertThat(own.poll()).isEqualTo(other.poll());
        case 2 -> {
          Job some = other.stream().skip(other.size() / 2).findFirst().orElse(job);
          assertThat(own.remove(some)).isEqualTo(other.remove(some));
        }
        case 3 -> {
          int gone = i % 97;
          own.removeIf(each -> each.number % 97 == gone);
          other.removeIf(each -> each.number % 97 == gone);
        }
        default -> {
          own.add(job);
          other.add(job);
        }
      }
    }
    while (!other.isEmpty()) {
      assertThat(own.poll()).isEqualTo(other.poll());
    }
  }

  @Test
  void viewsOfASortedMapAreThoseOfTheJdk() {
    TreeMap<Integer, Integer> own = new TreeMap<>();
    java.util.TreeMap<Integer, Integer> other = new java.util.TreeMap<>();
    List<Function<NavigableMap<Integer, Integer>, Object>> looks = new ArrayList<>();
    for (int round = 0; round < 3_000; round++) {
      int key = random.nextInt(30);
      int end = key + random.nextInt(10);
      boolean with = random.nextBoolean();
      own.put(end, round);
      other.put(end, round);
      looks.clear();
      looks.add(map -> map.headMap(key, with).toString() + map.tailMap(key, with));
      looks.add(map -> map.subMap(key, with, end, true).descendingMap().toString());
      looks.add(map -> map.descendingMap().headMap(key, with).toString());
      looks.add(map -> Arrays.asList(map.floorKey(key), map.lowerEntry(key), map.ceilingKey(end)));
      looks.add(map -> map.descendingMap().higherEntry(key));
      looks.add(map -> map.descendingMap().tailMap(end, with).firstEntry());
      looks.add(map -> map.navigableKeySet().subSet(key, with, end, with).toString());
      for (Function<NavigableMap<Integer, Integer>, Object> look : looks) {
        assertThat(look.apply(own)).isEqualTo(look.apply(other));
      }
      if (round % 5 == 0) {
        own.subMap(key, with, end, true).clear();
        other.subMap(key, with, end, true).clear();
        own.headMap(key).keySet().removeIf(each -> each % 3 == 0);
        other.headMap(key).keySet().removeIf(each -> each % 3 == 0);
      }
      assertThat(own).isEqualTo(other);
    }
  }

  /** Callbacks run newest first. Each one's dependent stages run next, oldest first. */
  @Test
  void reactionsRunInTheOrderOfTheJdk() {
    List<String> own = new ArrayList<>();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      String name = "a" + i;
      CompletableFuture<Integer> next = first.thenApply(value -> say(own, name, value));
      for (int k = 0; k < 3; k++) {
        String below = name + k;
        CompletableFuture<Void> unused = next.thenAccept(value -> say(own, below, value));
      }
    }
    first.complete(1);

    List<String> other = new ArrayList<>();
    java.util.concurrent.CompletableFuture<Integer> root =
        new java.util.concurrent.CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      String name = "a" + i;
      java.util.concurrent.CompletableFuture<Integer> next =
          root.thenApply(value -> say(other, name, value));
      for (int k = 0; k < 3; k++) {
        String below = name + k;
        java.util.concurrent.CompletableFuture<Void> unused =
            next.thenAccept(value -> say(other, below, value));
      }
    }
    root.complete(1);
    assertThat(own).hasSize(12).isEqualTo(other);
  }

  private static int say(List<String> said, String what, int value) {
    said.add(what);
    return value;
  }

  @Test
  void linesAndUnsignedNumbersAreReadAsByTheJdk() {
    for (String text : List.of("", "a", "a\n", "a\r\nb", "\n\nb\n", "a\rb")) {
      assertThat(Missing.lines(text)).isEqualTo(text.lines().toList());
    }
    assertThat(Missing.parseUnsignedLong("ffffffffffffffff", 16)).isEqualTo(-1);
    assertThat(Missing.replaceAll("a\r\nb\nc", "\\R", " ")).isEqualTo("a b c");
  }
}
