// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Checks the numbers and booleans of a results file against {@code results.schema.json}, because
 * Jackson reads a value of another type as 0 or false. Unknown and missing fields are allowed, so
 * that files of other releases stay readable.
 */
final class ResultsTypeValidator {
  private final JsonNode schema = readSchema();
  private final Path file;

  ResultsTypeValidator(Path file) {
    this.file = file;
  }

  /** Throws {@link IllegalArgumentException} for the first value of the wrong type. */
  void validate(JsonNode results) {
    validate(results, schema, "");
  }

  private void validate(JsonNode value, JsonNode declared, String path) {
    JsonNode rule =
        declared.has("$ref") ? schema.at(declared.get("$ref").asText().substring(1)) : declared;
    switch (rule.path("type").asText()) {
      case "number", "integer" -> require(value.isNumber(), path, "a number");
      case "boolean" -> require(value.isBoolean(), path, "true or false");
      case "object" ->
          value.forEachEntry((name, field) -> {
            JsonNode named = rule.path("properties").get(name);
            validate(
                field,
                named == null ? rule.path("additionalProperties") : named,
                path + "/" + name);
          });
      case "array" -> {
        for (int i = 0; i < value.size(); i++) {
          JsonNode item = rule.has("items") ? rule.get("items") : rule.path("prefixItems").path(i);
          validate(value.path(i), item, path + "/" + i);
        }
      }
      default -> {
        // Any value can be read as text.
      }
    }
  }

  private void require(boolean valid, String path, String expected) {
    if (!valid) {
      throw new IllegalArgumentException(
          "%s: %s must be %s, without quotes".formatted(file, path, expected));
    }
  }

  private static JsonNode readSchema() {
    try (InputStream in =
        Objects.requireNonNull(ResultsJson.class.getResourceAsStream("results.schema.json"))) {
      return ResultsJson.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read results.schema.json", e);
    }
  }
}
