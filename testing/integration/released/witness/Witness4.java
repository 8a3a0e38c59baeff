// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.CodecRegistry;
import java.net.URI;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Adds what is new in 93c39806: rejections, and more types in records. */
public class Witness4 extends Witness3 {
  public record Times(
      Year a,
      YearMonth b,
      MonthDay c,
      LocalTime d,
      LocalDateTime e,
      OffsetTime f,
      OffsetDateTime g,
      ZonedDateTime h) {}

  public record Texts(Period a, ZoneId b, ZoneOffset c, Currency d, URI e, Locale registered) {}

  public record Lists(
      ArrayList<String> a, SequencedCollection<String> b, Deque<String> c, ArrayDeque<String> d) {}

  public record Sets(
      SequencedSet<String> a,
      LinkedHashSet<String> b,
      SortedSet<String> c,
      NavigableSet<String> d,
      TreeSet<String> e,
      EnumSet<DayOfWeek> f) {}

  public record Maps(
      SequencedMap<String, Long> a,
      LinkedHashMap<String, Long> b,
      SortedMap<String, Long> c,
      NavigableMap<String, Long> d,
      TreeMap<String, Long> e,
      EnumMap<DayOfWeek, Long> f) {}

  public record Arrays(byte[] a, int[] b, double[] c) {}

  private static final CodecRegistry TYPES =
      CodecRegistry.DEFAULT.with(
          Locale.class, String.class, Locale::toLanguageTag, Locale::forLanguageTag);

  public Witness4(Path directory) {
    super(directory);
  }

  @Override
  void observe(String command, ApplyContext context) {
    super.observe(command, context);
    var rejected = new CommandRejected(DayOfWeek.SUNDAY, "closed");
    note("rejection", rejected, rejected.getMessage(), rejected.getLocalizedMessage());
    note(
        "reason",
        rejected.reason(),
        rejected.reason(DayOfWeek.class),
        rejected.is(DayOfWeek.SUNDAY));
    ZoneOffset zone = ZoneOffset.ofHours(2);
    OffsetDateTime time = context.time().atOffset(zone);
    noteEncoding(
        Times.class,
        new Times(
            Year.from(time),
            YearMonth.from(time),
            MonthDay.from(time),
            time.toLocalTime(),
            time.toLocalDateTime(),
            time.toOffsetTime(),
            time,
            time.toZonedDateTime()));
    noteEncoding(
        Texts.class,
        new Texts(
            Period.of(1, 2, 3),
            zone,
            zone,
            Currency.getInstance("EUR"),
            URI.create("urn:a"),
            Locale.UK));
    observeCollections();
  }

  private void observeCollections() {
    var list = new ArrayList<>(List.of("c", "aa", "b"));
    noteEncoding(
        Lists.class, new Lists(list, list, new ArrayDeque<>(list), new ArrayDeque<>(list)));
    var set = new LinkedHashSet<>(list);
    var sorted = new TreeSet<>(list);
    noteEncoding(
        Sets.class, new Sets(set, set, sorted, sorted, sorted, EnumSet.allOf(DayOfWeek.class)));
    var map = new LinkedHashMap<String, Long>();
    list.forEach(key -> map.put(key, 1L));
    var tree = new TreeMap<>(map);
    var days = new EnumMap<>(Map.of(DayOfWeek.FRIDAY, 5L, DayOfWeek.MONDAY, 1L));
    noteEncoding(Maps.class, new Maps(map, map, tree, tree, tree, days));
    Codec<Arrays> arrays = Codec.of(Arrays.class);
    byte[] bytes =
        arrays.encode(new Arrays(new byte[] {1}, new int[] {-1, 500}, new double[] {0.5}));
    note("arrays", bytes, arrays.encode(arrays.decode(bytes)));
  }

  private <T> void noteEncoding(Class<T> type, T value) {
    byte[] bytes = TYPES.codec(type).encode(value);
    note("codec", bytes, TYPES.lenient(type).decode(bytes));
  }
}
