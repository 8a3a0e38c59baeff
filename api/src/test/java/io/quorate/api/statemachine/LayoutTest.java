// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.cbor.CborMapper;
import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.LayoutFactory;
import io.quorate.api.cbor.Layouts;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LayoutTest {
  enum Color {
    RED
  }

  record Pay(String to, long cents) {}

  record Renamed(String receiver, long amount) {}

  record Appended(String to, long cents, long fee) {}

  record Narrow(Optional<String> to, int cents) {}

  record Truncated(String to) {}

  record Inserted(String to, long fee, long cents) {}

  record Removed(long cents) {}

  record Boxed(String to, Long cents) {}

  record Dated(String to, LocalDate cents) {}

  record Registered(Locale to, long cents) {}

  record Colored(Color to, long cents) {}

  record Book(Map<String, List<Pay>> pays, List<Book> older) {}

  record SortedBook(SortedMap<String, Set<Appended>> pays, List<SortedBook> older) {}

  record BrokenBook(Map<String, List<Inserted>> pays) {}

  record RekeyedBook(Map<Long, List<Pay>> pays) {}

  sealed interface First {
    record Move(String from, String to) implements First {}

    record Stop() implements First {}
  }

  sealed interface Extended {
    record Close(long id) implements Extended {}

    record Move(String from, String to) implements Extended {}
  }

  sealed interface Swapped {
    record Move(String to, String from) implements Swapped {}
  }

  private static Layout layout(Class<?> type) {
    CodecRegistry types =
        CodecRegistry.DEFAULT.with(
            Locale.class, String.class, Locale::toLanguageTag, Locale::forLanguageTag);
    return CborMapper.layoutOf(types.codec(type));
  }

  private static @Nullable String conflict(Class<?> old, Class<?> next) {
    Layout stored = Layout.decode(layout(old).encode());
    String conflict = stored.conflictWith("the log", layout(next), "this code");
    assertThat(layout(next).conflictWith("", stored, "") == null)
        .as("rollback")
        .isEqualTo(conflict == null);
    return conflict;
  }

  @Test
  void changesThatKeepTheMeaningAreAllowed() {
    for (Class<?> next :
        List.of(
            Pay.class,
            Renamed.class,
            Appended.class,
            Narrow.class,
            Truncated.class,
            Registered.class,
            Colored.class,
            Void.class)) {
      assertThat(conflict(Pay.class, next)).as("%s", next).isNull();
    }
    assertThat(conflict(Book.class, SortedBook.class)).isNull();
    assertThat(conflict(First.class, Extended.class)).isNull();
    assertThat(conflict(long.class, Integer.class)).isNull();
    assertThat(conflict(int[].class, long[].class)).isNull();
    assertThat(Layout.NONE.conflictWith("", layout(Pay.class), "")).isNull();
  }

  @Test
  void movedComponentIsNamed() {
    assertThat(conflict(Pay.class, Inserted.class))
        .isEqualTo("Inserted.cents is component 2 in the log, but component 3 in this code");
    assertThat(conflict(Pay.class, Removed.class)).startsWith("Removed.cents is component 2");
    assertThat(conflict(Book.class, BrokenBook.class)).startsWith("Inserted.cents is component 2");
    assertThat(conflict(First.class, Swapped.class)).startsWith("Move.to is component 2");
  }

  @Test
  void incompatibleTypeIsNamed() {
    assertThat(conflict(Pay.class, Dated.class))
        .isEqualTo("Dated.cents has the type long in the log, but LocalDate in this code");
    assertThat(conflict(Pay.class, Boxed.class)).contains("but Long");
    assertThat(conflict(Book.class, RekeyedBook.class)).startsWith("a key of RekeyedBook.pays");
    assertThat(conflict(Pay.class, First.class)).isNotNull();
  }

  @Test
  void classIsInspectedWithoutItsRegistry() {
    Layout stored = layout(Registered.class);
    Layout current = LayoutFactory.current(stored, getClass().getClassLoader());
    assertThat(current.type()).isEqualTo(stored.type());
    assertThat(stored.conflictWith("", current, "")).isNull();
    assertThat(LayoutFactory.current(stored, null)).isEqualTo(Layout.NONE);
  }

  @Test
  void onlyQueriesAndResultsMayGetAnotherKindOfType() {
    Layout text = layout(String.class);
    Layout pay = layout(Pay.class);
    Layout inserted = layout(Inserted.class);
    assertThat(new Layouts(text, pay, pay).conflictWithLog(new Layouts(text, text, text))).isNull();
    assertThat(new Layouts(pay, text, text).conflictWithLog(new Layouts(text, text, text)))
        .isNotNull();
    assertThat(new Layouts(pay, inserted, pay).conflictWithLog(new Layouts(pay, pay, pay)))
        .isNotNull();
    assertThat(new Layouts(pay, pay, inserted).conflictWithLog(new Layouts(pay, pay, pay)))
        .isNotNull();
  }

  @Test
  void resultMayNotGetAnotherTypeWithTheSameEncoding() {
    assertThat(resultConflict(Truncated.class, First.class)).contains("but First");
    assertThat(resultConflict(Pay.class, long[].class)).isNotNull();
    assertThat(resultConflict(Long.class, LocalDate.class)).isNotNull();
    assertThat(resultConflict(Long.class, First.class)).isNull();
    assertThat(resultConflict(Locale.class, Pay.class)).isNull();
  }

  private static @Nullable String resultConflict(Class<?> old, Class<?> next) {
    return new Layouts(Layout.NONE, layout(next), Layout.NONE)
        .conflictWithLog(new Layouts(Layout.NONE, layout(old), Layout.NONE));
  }

  @Test
  void storedFormatIsStable() {
    assertThat(HexFormat.of().formatHex(layout(int[].class).encode()))
        .isEqualTo(
            "02646c69737465696e745b5da16a616e20656c656d656e7401644c6f6e67716a6176612e6c616e672e496e7465676572a0");
  }
}
