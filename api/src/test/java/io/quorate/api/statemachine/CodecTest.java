// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the codecs that are derived from record types. The expected bytes must not change, because
 * users' logs and snapshots are stored in this format.
 */
class CodecTest {

  sealed interface Command permits Open, Transfer, Administrative {}

  record Open(String account, Currency currency) implements Command {}

  record Transfer(String from, String to, BigDecimal amount, Optional<String> note)
      implements Command {}

  sealed interface Administrative extends Command permits Close {}

  record Close() implements Administrative {}

  enum Currency {
    EUR,
    CHF {
      @Override
      public String toString() {
        return "Franken";
      }
    }
  }

  record Numbers(
      boolean truth,
      byte small,
      short medium,
      int usual,
      long large,
      char letter,
      float rough,
      double exact,
      @Nullable Integer box,
      BigInteger huge,
      BigDecimal decimal) {}

  record Others(
      String text,
      UUID id,
      Instant time,
      Duration duration,
      LocalDate day,
      List<@Nullable String> list,
      Set<Long> set,
      Map<String, List<Currency>> map,
      Optional<Close> optional) {}

  record Bytes(byte[] bytes) {}

  record Tree(int value, List<Tree> children) {}

  record Chain(int value, @Nullable Chain next) {}

  record Page<T>(List<T> items, int next) {}

  record Pages(Page<Currency> currencies, Page<Map<String, ? extends Command>> commands) {}

  record Before(String name) {}

  record After(String name, int limit, @Nullable String label, List<String> tags) {}

  record Positive(int amount) {
    Positive {
      if (amount <= 0) {
        throw new IllegalArgumentException("amount must be positive, was " + amount);
      }
    }
  }

  record Meeting(String title, List<Calendar> times) {}

  record Raw(@SuppressWarnings("rawtypes") List list) {}

  private static final Numbers NUMBERS =
      new Numbers(
          true,
          (byte) -1,
          (short) 300,
          -70_000,
          Long.MIN_VALUE,
          'ß',
          0.5f,
          -0.1,
          null,
          BigInteger.TWO.pow(70),
          new BigDecimal("12.50"));

  private static final Others OTHERS =
      new Others(
          "Grüße 👋",
          new UUID(1, -1),
          Instant.parse("2001-02-03T04:05:06.000000007Z"),
          Duration.ofMillis(-1),
          LocalDate.of(1969, 12, 31),
          Arrays.asList("a", null),
          Set.of(1L, -1L, 1000L),
          Map.of("b", List.of(Currency.CHF), "aa", List.of(), "a", List.of(Currency.EUR)),
          Optional.of(new Close()));

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  /**
   * Tests each encoding rule in docs/using/record-encoding.md. Changing the encoding would make
   * existing data unreadable.
   */
  @Test
  void encodingMatchesGoldenBytes() {
    Codec<Command> commands = Codec.of(Command.class);
    assertThat(hex(commands.encode(new Open("ann", Currency.CHF))))
        .isEqualTo("83" + "644f70656e" + "63616e6e" + "63434846");
    assertThat(
            hex(commands.encode(new Transfer("a", "b", new BigDecimal("12.50"), Optional.empty()))))
        .isEqualTo("84" + "685472616e73666572" + "6161" + "6162" + "82024204e2");
    assertThat(hex(commands.encode(new Close()))).isEqualTo("81" + "65436c6f7365");
    assertThat(hex(Codec.of(Numbers.class).encode(NUMBERS)))
        .isEqualTo(
            "8b"
                + "f5"
                + "20"
                + "19012c"
                + "3a0001116f"
                + "3b7fffffffffffffff"
                + "18df"
                + "fa3f000000"
                + "fbbfb999999999999a"
                + "f6"
                + "49400000000000000000"
                + "82024204e2");
    assertThat(hex(Codec.of(Others.class).encode(OTHERS)))
        .isEqualTo(
            "89"
                + "6c4772c3bcc39f6520f09f918b"
                + "500000000000000001ffffffffffffffff"
                + "821a3a7b837207"
                + "82201a3b8b87c0"
                + "20"
                + "826161f6"
                + "83011903e820"
                + "a3616181634555526162816343484662616180"
                + "80");
  }

  @Test
  void valuesRoundTrip() {
    assertThat(roundTrip(Codec.of(Numbers.class), NUMBERS)).isEqualTo(NUMBERS);
    assertThat(roundTrip(Codec.of(Others.class), OTHERS)).isEqualTo(OTHERS);
    assertThat(roundTrip(Codec.of(Bytes.class), new Bytes(new byte[300])).bytes())
        .containsExactly(new byte[300]);
    Tree tree = new Tree(1, List.of(new Tree(2, List.of()), new Tree(0, List.of())));
    assertThat(roundTrip(Codec.of(Tree.class), tree)).isEqualTo(tree);
    Pages pages =
        new Pages(
            new Page<>(List.of(Currency.EUR), 1), new Page<>(List.of(Map.of("c", new Close())), 2));
    assertThat(roundTrip(Codec.of(Pages.class), pages)).isEqualTo(pages);
    assertThat(roundTrip(Codec.of(String.class), "plain")).isEqualTo("plain");
    assertThat(roundTrip(Codec.of(Long.class), 7L)).isEqualTo(7L);
    assertThat(Codec.of(Tree.class)).isSameAs(Codec.of(Tree.class));
  }

  private static <T> T roundTrip(Codec<T> codec, T value) {
    return codec.decode(codec.encode(value));
  }

  @Test
  void equalValuesGiveEqualBytes() {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      keys.add("key" + i);
    }
    Codec<Inventory> codec = Codec.of(Inventory.class);
    byte[] expected = codec.encode(inventory(new TreeMap<>(), keys));
    Collections.shuffle(keys, new Random(1));
    assertThat(codec.encode(inventory(new LinkedHashMap<>(), keys))).isEqualTo(expected);
    assertThat(codec.decode(expected)).isEqualTo(inventory(new LinkedHashMap<>(), keys));
  }

  record Inventory(Map<String, Integer> amounts, Set<String> names) {}

  private static Inventory inventory(Map<String, Integer> amounts, List<String> keys) {
    keys.forEach(key -> amounts.put(key, key.length()));
    return new Inventory(amounts, new LinkedHashSet<>(keys));
  }

  @Test
  void appendedComponentsAreCompatibleUntilUsed() {
    Codec<Before> before = Codec.of(Before.class);
    Codec<After> after = Codec.of(After.class);
    assertThat(after.decode(before.encode(new Before("n"))))
        .isEqualTo(new After("n", 0, null, List.of()));
    // While the new components have default values, older versions can still decode the record.
    assertThat(before.decode(after.encode(new After("n", 0, null, List.of()))))
        .isEqualTo(new Before("n"));
    byte[] used = after.encode(new After("n", 7, "l", List.of("t", "u")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> before.decode(used))
        .withMessage(
            "cannot decode Before: Before has 4 encoded components, expected at most 1."
                + " It was written by a later version");
    assertThat(Codec.lenient(Before.class).decode(used)).isEqualTo(new Before("n"));
  }

  @Test
  void lenientCodecSkipsUnknownComponents() {
    Codec<Before> before = Codec.lenient(Before.class);
    byte[] rest =
        bytes("8861 6e 3903e7 430102 03 a1 6161 82 01 02 c1 01 fb3ff0000000000000 f6 61 62");
    assertThat(before.decode(rest)).isEqualTo(new Before("n"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> before.decode(bytes("82616e" + "81".repeat(100_000) + "00")))
        .withMessageContaining("nesting depth exceeds the limit of 200");
  }

  @Test
  void rejectsUnsupportedTypesAtCreation() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Meeting.class))
        .withMessageStartingWith("Meeting.times: unsupported type Calendar; components");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Raw.class))
        .withMessage("Raw.list: raw type List is not supported. Add its type arguments");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Page.class))
        .withMessageStartingWith("Page.items: unsupported type Object; components");
  }

  @Test
  void rejectsMalformedInputWithDescriptiveMessage() {
    assertRejected("", "cannot decode Open: unexpected end of input");
    assertRejected("a0", "cannot decode Open: expected a list, found a map");
    assertRejected(
        "8162",
        "cannot decode Open: Open.account: text of length 2 exceeds the remaining 0" + " bytes");
    assertRejected(
        "827affffffff",
        "cannot decode Open: Open.account: text of length 4294967295 exceeds the "
            + "remaining 0 bytes");
    assertRejected(
        "9bffffffffffffffff",
        "cannot decode Open: a list of length 18446744073709551615 exceeds the "
            + "remaining 0 bytes");
    assertRejected("8161ff", "cannot decode Open: Open.account: the text is not valid UTF-8");
    assertRejected("8201", "cannot decode Open: a list of length 2 exceeds the remaining 1 bytes");
    assertRejected("820101", "cannot decode Open: Open.account: expected text, found a number");
    assertRejected(
        "82616163555344",
        "cannot decode Open: Open.currency: unknown enum constant \"USD\"; expected "
            + "one of CHF, EUR");
    assertRejected("8161 6100", "cannot decode Open: found 1 trailing bytes");
    assertRejected(
        "9f6161ff",
        "cannot decode Open: indefinite-length values are not supported. Configure the encoder"
            + " to write lengths");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Command.class).decode(bytes("81644c6f636b")))
        .withMessage(
            "cannot decode Command: unknown subtype \"Lock\"; expected one of Close, "
                + "Open, Transfer");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Positive.class).decode(bytes("8120")))
        .withMessage("cannot decode Positive: Positive: amount must be positive, was -1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Positive.class).decode(bytes("811b0000000100000000")))
        .withMessage(
            "cannot decode Positive: Positive.amount: 4294967296 is not between "
                + "-2147483648 and 2147483647");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Positive.class).decode(bytes("81f6")))
        .withMessage("cannot decode Positive: Positive.amount: expected a number, found null");
  }

  record Reading(float rough, double exact) {}

  /**
   * The decoder must not convert integers to floating point or narrow a double. Accepting such
   * values would change the outcome of commands that are already in users' logs.
   */
  @Test
  void doesNotConvertNumbersToFloatingPoint() {
    Codec<Reading> codec = Codec.of(Reading.class);
    assertThat(codec.decode(bytes("82 f93c00 fa3f800000"))).isEqualTo(new Reading(1, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(bytes("82 f93c00 01")))
        .withMessageContaining("Reading.exact: expected a floating-point number");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(bytes("81 fb3ff0000000000000")))
        .withMessageEndingWith("expected a 32-bit floating-point number, found a 64-bit one");
  }

  private static void assertRejected(String hex, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Open.class).decode(bytes(hex)))
        .withMessage(message);
  }

  @Test
  void corruptInputDecodesOrThrowsIllegalArgument() {
    Random random = new Random(7);
    Codec<Others> codec = Codec.lenient(Others.class);
    byte[] good = codec.encode(OTHERS);
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bad = Arrays.copyOf(good, random.nextInt(good.length + 3));
      for (int flips = random.nextInt(3); flips >= 0 && bad.length > 0; flips--) {
        bad[random.nextInt(bad.length)] = (byte) random.nextInt(256);
      }
      try {
        assertThat(codec.decode(bad)).isNotNull();
      } catch (IllegalArgumentException e) {
        assertThat(e).hasMessageStartingWith("cannot decode Others: ");
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(10_000);
  }

  @Test
  void refusesToEncodeUndecodableValues() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Before.class).encode(new Before("\ud83d")))
        .withMessage("Before.name: the text contains an unpaired surrogate");
    Chain chain = new Chain(0, null);
    for (int i = 0; i < 300; i++) {
      chain = new Chain(i, chain);
    }
    Chain deep = chain;
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.of(Chain.class).encode(deep))
        .withMessageContaining("nesting depth exceeds the limit of 200");
  }

  @Test
  void createsCodecFromTwoFunctions() {
    Codec<Integer> codec = Codec.of(CodecTest::write, CodecTest::parse);
    assertThat(roundTrip(codec, 12)).isEqualTo(12);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(new byte[0]))
        .withMessage("the bytes cannot be decoded: no digits");
  }

  private static byte[] write(Integer number) {
    return number.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static Integer parse(byte[] digits) throws IOException {
    if (digits.length == 0) {
      throw new IOException("no digits");
    }
    return Integer.valueOf(new String(digits, StandardCharsets.US_ASCII));
  }
}
