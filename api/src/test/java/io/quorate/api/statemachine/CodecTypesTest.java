// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Year;
import java.time.YearMonth;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the value types, collections and default values in {@code docs/using/record-encoding.md}.
 */
final class CodecTypesTest {
  record Ordered(
      SequencedMap<String, Integer> waiting, SequencedSet<String> seen, Deque<String> queue) {}

  record Sorted(
      TreeMap<String, Integer> prices,
      SortedSet<String> names,
      EnumSet<DayOfWeek> days,
      EnumMap<DayOfWeek, Integer> hours) {}

  record Unordered(
      Map<String, Integer> prices,
      Set<String> names,
      Set<DayOfWeek> days,
      Map<DayOfWeek, Integer> hours) {}

  record Added(@Nullable BigDecimal total, @Nullable List<String> tags, double rate) {}

  record Languages(List<Locale> spoken) {}

  record Undefined(Collection<String> names) {}

  record Incomparable(SortedSet<Added> values) {}

  private static final byte[] NO_COMPONENTS = {(byte) 0x80};

  private static <T> void assertEncoding(Class<T> type, T value, String hex) {
    assertThat(HexFormat.of().formatHex(Codec.of(type).encode(value))).isEqualTo(hex);
    assertThat(Codec.of(type).decode(HexFormat.of().parseHex(hex))).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "java.time.LocalTime, 10:15",
    "java.time.LocalDateTime, +999999999-12-31T23:59:59.999999999",
    "java.time.OffsetTime, 10:15:30+01:00",
    "java.time.OffsetDateTime, -0001-01-01T00:00Z",
    "java.time.ZonedDateTime, 2020-10-25T02:30+02:00[Europe/Paris]",
    "java.time.ZonedDateTime, 2020-10-25T02:30+01:00[Europe/Paris]",
    "java.time.MonthDay, --02-29",
    "java.time.Period, P1Y-14M",
    "java.time.ZoneId, Europe/Paris",
    "java.time.ZoneOffset, -03:30",
    "java.util.Currency, EUR",
    "java.net.URI, urn:isbn:1"
  })
  <T> void textTypesRoundTrip(Class<T> type, String text) {
    Codec<T> codec = Codec.of(type);
    byte[] bytes = Codec.of(String.class).encode(text);

    assertThat(codec.encode(codec.decode(bytes))).isEqualTo(bytes);
    assertThatThrownBy(() -> codec.decode(Codec.of(String.class).encode("? ?")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("invalid " + type.getSimpleName());
  }

  @Test
  void numericTypesRoundTrip() {
    assertEncoding(Year.class, Year.of(-1), "20");
    assertEncoding(YearMonth.class, YearMonth.of(10_000, 2), "8219271002");
    assertEncoding(long[].class, new long[] {1, -1}, "820120");
    assertEncoding(boolean[].class, new boolean[] {true}, "81f5");
    assertEncoding(char[].class, new char[] {'a'}, "811861");
  }

  @Test
  void sequencedCollectionsKeepTheirOrder() {
    Codec<Ordered> codec = Codec.of(Ordered.class);
    Ordered value = codec.decode(NO_COMPONENTS);
    for (String name : List.of("b", "a")) {
      value.waiting().put(name, 1);
      value.seen().add(name);
      value.queue().add(name);
    }

    assertThat(codec.encode(value)).asHexString().isEqualTo("83A261620161610182616261618261626161");
    assertThat(codec.decode(codec.encode(value))).hasToString(value.toString());
    assertThat(codec.encode(codec.decode(NO_COMPONENTS))).isEqualTo(NO_COMPONENTS);
  }

  @Test
  void sortedCollectionsShareTheEncodingOfSetAndMap() {
    byte[] bytes =
        Codec.of(Unordered.class)
            .encode(
                new Unordered(
                    Map.of("apple", 1, "fig", 2),
                    Set.of("apple", "fig"),
                    Set.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY),
                    Map.of(DayOfWeek.MONDAY, 8)));

    Sorted sorted = Codec.of(Sorted.class).decode(bytes);

    assertThat(sorted.prices().keySet()).containsExactly("apple", "fig");
    assertThat(sorted.names()).containsExactly("apple", "fig");
    assertThat(sorted.days()).containsExactly(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
    assertThat(Codec.of(Sorted.class).encode(sorted)).isEqualTo(bytes);
  }

  @Test
  void orderThatCannotBeRestoredIsRejected() {
    Sorted empty = Codec.of(Sorted.class).decode(NO_COMPONENTS);
    Sorted reversed =
        new Sorted(empty.prices(), empty.names().reversed(), empty.days(), empty.hours());

    assertThatThrownBy(() -> Codec.of(Sorted.class).encode(reversed))
        .hasMessageContainingAll("Sorted.names", "comparator");
    assertThatThrownBy(() -> Codec.of(Undefined.class)).hasMessageContaining("List, Set, Map");
    assertThatThrownBy(() -> Codec.of(Incomparable.class))
        .hasMessageContaining("Implement Comparable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"81a1f601", "82a081f6", "83a08081f6", "84a08080a1f601", "82a08261616161"})
  void nullAndDuplicateKeysAreMalformed(String hex) {
    assertThatThrownBy(() -> Codec.of(Sorted.class).decode(HexFormat.of().parseHex(hex)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void onlyDefaultValuesAreOmitted() {
    assertEncoding(Added.class, new Added(null, List.of(), 0), "80");
    assertEncoding(Added.class, new Added(BigDecimal.ZERO, List.of(), 0), "8182004100");
    assertEncoding(Added.class, new Added(null, null, 0), "82f6f6");
    assertEncoding(Added.class, new Added(null, List.of(), -0.0), "83f680fb8000000000000000");
  }

  @Test
  void registeredTypeAffectsOnlyItsRegistry() {
    CodecRegistry types =
        CodecRegistry.DEFAULT.with(
            Locale.class, String.class, Locale::toLanguageTag, Locale::forLanguageTag);
    Languages value = new Languages(List.of(Locale.FRENCH));
    byte[] extended = HexFormat.of().parseHex("828162667201");

    assertThat(types.codec(Languages.class).encode(value)).asHexString().isEqualTo("8181626672");
    assertThat(types.lenient(Languages.class).decode(extended)).isEqualTo(value);
    assertThatThrownBy(() -> types.codec(Languages.class).decode(extended))
        .hasMessageContaining("later version");
    assertThatThrownBy(() -> CodecRegistry.DEFAULT.codec(Languages.class))
        .hasMessageContaining("Languages.spoken")
        .hasStackTraceContaining("to a CodecRegistry");
  }
}
