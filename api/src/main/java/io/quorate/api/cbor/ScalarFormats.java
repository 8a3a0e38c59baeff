// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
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
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The CBOR encodings of primitives, strings and other scalar types. */
final class ScalarFormats {
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final Map<Class<?>, CborFormat> FORMATS = new HashMap<>();
  private static final Set<Class<?>> TEXT_TYPES = new HashSet<>();

  static {
    number(byte.class, Byte.class, Byte.MIN_VALUE, Byte.MAX_VALUE, Long::byteValue);
    number(short.class, Short.class, Short.MIN_VALUE, Short.MAX_VALUE, Long::shortValue);
    number(int.class, Integer.class, Integer.MIN_VALUE, Integer.MAX_VALUE, Long::intValue);
    number(long.class, Long.class, Long.MIN_VALUE, Long.MAX_VALUE, Long::longValue);
    primitive(
        char.class,
        Character.class,
        (char) 0,
        (out, value) -> out.integer(value),
        in -> (char) in.integer(Character.MIN_VALUE, Character.MAX_VALUE));
    primitive(
        boolean.class, Boolean.class, false, CborWriter::writeBoolean, CborReader::readBoolean);
    primitive(
        float.class, Float.class, 0f, CborWriter::writeFloat, in -> (float) in.readFloat(false));
    primitive(double.class, Double.class, 0d, CborWriter::writeFloat, in -> in.readFloat(true));
    scalar(String.class, CborWriter::text, CborReader::text);
    scalar(byte[].class, CborWriter::bytes, CborReader::bytes);
    scalar(
        BigInteger.class,
        (out, value) -> out.bytes(value.toByteArray()),
        in -> bigInteger(in.bytes()));
    scalar(
        Void.class,
        (out, value) -> {},
        in -> {
          throw new IllegalArgumentException("expected null, found a value");
        });
    scalar(BigDecimal.class, ScalarFormats::write, ScalarFormats::decimal);
    scalar(UUID.class, ScalarFormats::write, ScalarFormats::uuid);
    scalar(
        Instant.class,
        (out, value) -> write(out, value.getEpochSecond(), value.getNano()),
        in -> {
          pair(in);
          long seconds = in.integer(Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond());
          return Instant.ofEpochSecond(seconds, in.integer(0, NANOS_PER_SECOND - 1));
        });
    scalar(
        Duration.class,
        (out, value) -> write(out, value.getSeconds(), value.getNano()),
        in -> {
          pair(in);
          long seconds = in.integer(Long.MIN_VALUE, Long.MAX_VALUE);
          return Duration.ofSeconds(seconds, in.integer(0, NANOS_PER_SECOND - 1));
        });
    scalar(
        LocalDate.class,
        (out, value) -> out.integer(value.toEpochDay()),
        in ->
            LocalDate.ofEpochDay(
                in.integer(LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay())));
    scalar(Year.class, (out, value) -> out.integer(value.getValue()), in -> Year.of(year(in)));
    scalar(
        YearMonth.class,
        (out, value) -> write(out, value.getYear(), value.getMonthValue()),
        in -> {
          pair(in);
          return YearMonth.of(year(in), (int) in.integer(1, 12));
        });
    text(LocalTime.class, LocalTime::parse);
    text(LocalDateTime.class, LocalDateTime::parse);
    text(OffsetTime.class, OffsetTime::parse);
    text(OffsetDateTime.class, OffsetDateTime::parse);
    text(ZonedDateTime.class, ZonedDateTime::parse);
    text(MonthDay.class, MonthDay::parse);
    text(Period.class, Period::parse);
    text(ZoneId.class, ZoneId::of);
    text(ZoneOffset.class, ZoneOffset::of);
    text(Currency.class, Currency::getInstance);
    text(URI.class, URI::create);
  }

  private ScalarFormats() {}

  static @Nullable CborFormat of(Class<?> type) {
    return FORMATS.get(type);
  }

  /** Returns true if the type is encoded as the result of its {@code toString}. */
  static boolean isText(Class<?> type) {
    return TEXT_TYPES.contains(type);
  }

  private static <N extends Number> void number(
      Class<N> primitive, Class<N> box, long min, long max, Function<Long, N> narrow) {
    primitive(
        primitive,
        box,
        narrow.apply(0L),
        (out, value) -> out.integer(value.longValue()),
        in -> narrow.apply(in.integer(min, max)));
  }

  private static <T> void primitive(
      Class<T> primitive,
      Class<T> box,
      T zero,
      BiConsumer<CborWriter, T> write,
      Function<CborReader, T> read) {
    scalar(box, write, read);
    FORMATS.put(
        primitive,
        new ScalarFormat<>(box, write, read) {
          @Override
          Object readOrNull(CborReader in) {
            return read(in); // A primitive cannot be null, so let read() reject it.
          }

          @Override
          Object defaultValue() {
            return zero;
          }
        });
  }

  private static <T> void scalar(
      Class<T> type, BiConsumer<CborWriter, T> write, Function<CborReader, T> read) {
    FORMATS.put(type, new ScalarFormat<>(type, write, read));
  }

  /** Adds a type for which the JDK specifies the result of {@code toString}. */
  private static <T> void text(Class<T> type, Function<String, T> parse) {
    TEXT_TYPES.add(type);
    CborFormat text = new ScalarFormat<>(String.class, CborWriter::text, CborReader::text);
    FORMATS.put(
        type, new TypeConversion<>(type, String.class, Object::toString, parse).format(text));
  }

  private static int year(CborReader in) {
    return (int) in.integer(Year.MIN_VALUE, Year.MAX_VALUE);
  }

  private static class ScalarFormat<T> extends CborFormat {
    private final Class<T> type;
    private final BiConsumer<CborWriter, T> write;
    private final Function<CborReader, T> read;

    ScalarFormat(Class<T> type, BiConsumer<CborWriter, T> write, Function<CborReader, T> read) {
      this.type = type;
      this.write = write;
      this.read = read;
    }

    @Override
    void write(CborWriter out, Object value) {
      write.accept(out, type.cast(value));
    }

    @Override
    Object read(CborReader in) {
      return read.apply(in);
    }
  }

  private static void write(CborWriter out, long seconds, int nanos) {
    out.list(2);
    out.integer(seconds);
    out.integer(nanos);
  }

  private static void write(CborWriter out, BigDecimal value) {
    out.list(2);
    out.integer(value.scale());
    out.bytes(value.unscaledValue().toByteArray());
  }

  private static BigDecimal decimal(CborReader in) {
    pair(in);
    int scale = (int) in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
    return new BigDecimal(bigInteger(in.bytes()), scale);
  }

  private static BigInteger bigInteger(byte[] bytes) {
    if (bytes.length == 0) {
      throw new IllegalArgumentException("an encoded BigInteger must not be empty");
    }
    return new BigInteger(bytes);
  }

  private static void write(CborWriter out, UUID value) {
    out.bytes(
        ByteBuffer.allocate(16)
            .putLong(value.getMostSignificantBits())
            .putLong(value.getLeastSignificantBits())
            .array());
  }

  private static UUID uuid(CborReader in) {
    byte[] bytes = in.bytes();
    if (bytes.length != 16) {
      throw new IllegalArgumentException("UUID has " + bytes.length + " bytes, expected 16");
    }
    ByteBuffer halves = ByteBuffer.wrap(bytes);
    return new UUID(halves.getLong(), halves.getLong());
  }

  private static void pair(CborReader in) {
    int count = in.list();
    if (count != 2) {
      throw new IllegalArgumentException(
          "expected a list of 2 numbers, found " + count + " elements");
    }
  }
}
