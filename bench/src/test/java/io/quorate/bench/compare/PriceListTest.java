// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PriceListTest {
  private static final String FILE =
      """
      {
        "name": "Kölner Tarif", "date": "2026-06", "source": "looked up",
        "perMillionWrites": 5.0, "perMillionReads": 0.4,
        "perGigabyteUp": 0, "perGigabyteDown": 0
      }
      """;

  @TempDir private Path directory;

  @Test
  void acceptsByteOrderMarksAndAnyKeyCase() throws IOException {
    PriceList expected = read(FILE.getBytes(StandardCharsets.UTF_8));

    assertThat(expected.name()).isEqualTo("Kölner Tarif");
    assertThat(expected.perMillionWrites()).isEqualTo(5);
    assertThat(read(("\uFEFF" + FILE).getBytes(StandardCharsets.UTF_8))).isEqualTo(expected);
    assertThat(read(("\uFEFF" + FILE).getBytes(StandardCharsets.UTF_16LE))).isEqualTo(expected);
    assertThat(read(FILE.replace("\"per", "\"PER").getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(expected);
  }

  @Test
  void rejectsOtherEncodings() {
    assertThatThrownBy(() -> read(FILE.getBytes(Charset.forName("windows-1252"))))
        .hasMessageEndingWith("is not UTF-8 text. Save it as UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "5.0 | 5,0 | line 3: Unexpected character",
        "5.0 | \"5,0\" | line 3, at perMillionWrites: expected a number",
        "\"perMillionWrites\" | \"perMillionWriting\" | perMillionWriting is not one of",
        "\"perGigabyteUp\": 0, | '' | perGigabyteUp is missing",
        "5.0 | 5, \"hosting\": {\"cpu\": 1} | cpu is not one of",
        "5.0 | 5, \"hosting\": 1 | at hosting: expected an object",
        "} | }{} | unexpected text after the prices",
        "} | '' | Unexpected end-of-input",
        "\"perMillionReads\" | \"perMillionWrites\" | line 3: Duplicate field",
      })
  void reportsCauseOfError(String right, String wrong, String cause) {
    assertThatThrownBy(() -> read(FILE.replace(right, wrong).getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("invalid price file")
        .hasMessageContaining(cause)
        .hasMessageEndingWith(". See docs/benchmarking/compare-command.md for the format");
  }

  @Test
  void rejectsEmptyFile() {
    assertThatThrownBy(() -> read(new byte[0])).hasMessageContaining("it is empty");
  }

  private PriceList read(byte[] content) throws IOException {
    return PriceList.read(Files.write(directory.resolve("prices.json"), content));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-5 | at least 0, was -5.0",
        "1e999 | was Infinity",
        "\"NaN\" | was NaN",
        "5, \"PerMillionWrites\": 6 | PerMillionWrites is set twice"
      })
  void rejectsImpossibleOrAmbiguousPrice(String price, String message) {
    assertThatThrownBy(() -> read(FILE.replace("5.0", price).getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining(message);
  }
}
