// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.bench.FileErrors;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prices in dollars for object store requests, data transfer, machines and disks.
 *
 * @param name name of the price list
 * @param date date on which the prices were looked up
 * @param source source of the prices
 * @param perMillionWrites price of writes and lists, including failed conditional writes
 * @param perMillionReads price of reads, including those of unchanged or missing objects
 * @param perGigabyteUp price of uploaded data
 * @param perGigabyteDown price of downloaded data
 * @param hosting prices of machines, disks and traffic, or null to price only requests
 */
public record PriceList(
    String name,
    String date,
    String source,
    double perMillionWrites,
    double perMillionReads,
    double perGigabyteUp,
    double perGigabyteDown,
    @Nullable HostingPrices hosting) {

  /** The number of bytes that AWS bills as one GB. */
  public static final double GIGABYTE = 1 << 30;

  /**
   * Prices in dollars for running replicas on rented machines.
   *
   * @param machine machine type; each replica has one machine
   * @param machinePerHour price of one machine
   * @param volume volume type; each replica with a local log has one volume
   * @param volumeGigabytes size of one volume
   * @param volumePerGigabyteMonth price of volume storage
   * @param storedGigabytes size of a group's snapshots and log in an object store
   * @param storedPerGigabyteMonth price of object storage
   * @param perGigabyteBetweenZones price of traffic between replicas, each in its own zone, for
   *     sender and receiver combined
   */
  public record HostingPrices(
      String machine,
      double machinePerHour,
      String volume,
      double volumeGigabytes,
      double volumePerGigabyteMonth,
      double storedGigabytes,
      double storedPerGigabyteMonth,
      double perGigabyteBetweenZones) {}

  private static final DataSize FILE_SIZE_MAX = DataSize.ofMebibytes(1);

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

  /**
   * The JSON mapper for user-supplied price files. It ignores the case of field names, and rejects
   * duplicate keys and trailing content.
   */
  private static final ObjectMapper USER_JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /**
   * Returns a built-in price list.
   *
   * @param tariff {@code standard} or {@code express}
   */
  public static PriceList builtIn(String tariff) {
    String file = "prices-" + tariff + ".json";
    try (InputStream in = PriceList.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalArgumentException("price file " + file + " does not exist");
      }
      return JSON.readValue(in, PriceList.class);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  /**
   * Reads a price list from a file.
   *
   * @throws IllegalArgumentException if the file cannot be read, or a field is missing, unknown or
   *     invalid
   */
  public static PriceList read(Path file) {
    try {
      String text = TextFiles.read(file, FILE_SIZE_MAX);
      JsonNode tree = USER_JSON.readTree(text);
      if (!tree.isObject()) {
        throw invalid(file, text.isBlank() ? "it is empty" : "it contains no prices");
      }
      checkFields(file, tree, PriceList.class);
      PriceList prices = USER_JSON.readValue(text, PriceList.class);
      checkAmounts(file, JSON.valueToTree(prices));
      return prices;
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("price file " + file + " does not exist", e);
    } catch (JsonProcessingException e) {
      throw invalid(file, "error in " + errorLocation(e) + ": " + errorCause(e));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read price file " + file + ": " + FileErrors.reason(e), e);
    }
  }

  /**
   * Rejects unknown fields, missing prices, and names that differ only in case, which the parser's
   * duplicate detection misses.
   */
  private static void checkFields(Path file, JsonNode object, Class<?> type) {
    Map<String, Class<?>> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (RecordComponent field : type.getRecordComponents()) {
      fields.put(field.getName(), field.getType());
    }
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    object.forEachEntry((name, value) -> {
      Class<?> expected = fields.get(name);
      if (expected == null) {
        throw invalid(file, name + " is not one of the fields " + fields.keySet());
      }
      if (!names.add(name)) {
        throw invalid(file, name + " is set twice");
      }
      if (expected.isRecord() && value.isObject()) {
        checkFields(file, value, expected);
      }
    });
    fields.forEach((name, expected) -> {
      if (expected.isPrimitive() && !names.contains(name)) {
        throw invalid(file, name + " is missing");
      }
    });
  }

  private static void checkAmounts(Path file, JsonNode object) {
    object.forEachEntry((name, value) -> {
      if (value.isNumber() && (value.doubleValue() < 0 || !Double.isFinite(value.doubleValue()))) {
        throw invalid(file, name + " must be a finite number of at least 0, was " + value.asText());
      }
      checkAmounts(file, value);
    });
  }

  private static IllegalArgumentException invalid(Path file, String problem) {
    return new IllegalArgumentException(
        "invalid price file %s: %s. See docs/benchmarking/compare-command.md for the format"
            .formatted(file, problem));
  }

  private static String errorCause(JsonProcessingException e) {
    if (e instanceof MismatchedInputException mismatch) {
      if (mismatch.getPath().isEmpty()) {
        return "unexpected text after the prices";
      }
      Class<?> type = mismatch.getTargetType();
      if (type == HostingPrices.class) {
        return "expected an object";
      }
      return type == String.class ? "expected a string" : "expected a number, such as 0.4";
    }
    // The rest of Jackson's message refers to its own classes and options.
    return e.getOriginalMessage().split(": ", 2)[0];
  }

  private static String errorLocation(JsonProcessingException e) {
    String line = "line " + (e.getLocation() == null ? 1 : e.getLocation().getLineNr());
    String field =
        e instanceof JsonMappingException known
            ? known.getPath().stream()
                .map(Reference::getFieldName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."))
            : "";
    return field.isEmpty() ? line : line + ", at " + field;
  }

  /** Returns the cost of the requests and data transfer recorded in the given counters. */
  public double costInDollars(SortedMap<String, Long> counts) {
    return (writes(counts) * perMillionWrites + reads(counts) * perMillionReads) / 1e6
        + (counts.getOrDefault("object_bytes_up", 0L) * perGigabyteUp
                + counts.getOrDefault("object_bytes_down", 0L) * perGigabyteDown)
            / GIGABYTE;
  }

  /** Returns the number of requests billed as writes. */
  public static long writes(SortedMap<String, Long> counts) {
    return sum(counts, "object_create_")
        + sum(counts, "object_replace_")
        + sum(counts, "object_put_")
        + sum(counts, "object_list_");
  }

  /** Returns the number of requests billed as reads. */
  public static long reads(SortedMap<String, Long> counts) {
    return sum(counts, "object_get_");
  }

  private static long sum(SortedMap<String, Long> counts, String prefix) {
    return counts.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
        .mapToLong(Long::longValue)
        .sum();
  }
}
