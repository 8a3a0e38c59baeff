// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.cli.support.Json;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the file formats and encodings that {@code kv load} accepts. */
final class LoadCommandFileFormatTest {
  private static final String OBJECTS =
      """
      {"key":"greeting","value":"hello"}
      {"key":"Köln","value":"Grüße 👩‍🔬"}
      """;

  private static final String TABLE = "key,value\ngreeting,hello\nKöln,Grüße 👩‍🔬\n";

  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {OBJECTS, TABLE})
  void acceptsEncodingsAndLineEndings(String text) throws IOException {
    assertThat(load(text)).isEqualTo(OBJECTS);
    assertThat(load("\uFEFF" + text)).isEqualTo(OBJECTS);
    assertThat(load(text.replace("\n", "\r\n"))).isEqualTo(OBJECTS);
    assertThat(load(text.replace("\n", "\r"))).isEqualTo(OBJECTS);
    assertThat(load(text.replace("\n", "\n\n \n"))).isEqualTo(OBJECTS);
    assertThat(load(text.strip())).isEqualTo(OBJECTS);
    assertThat(load(("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE))).isEqualTo(OBJECTS);
    assertThat(load(write(text.getBytes(StandardCharsets.UTF_16BE)), "--encoding", "UTF-16BE"))
        .isEqualTo(OBJECTS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key;value\ngreeting;hello\nKöln;Grüße 👩‍🔬\n",
        "key\tvalue\ngreeting\thello\nKöln\tGrüße 👩‍🔬\n",
        ";\nkey;value\ngreeting;hello\nKöln;Grüße 👩‍🔬\n",
        "\tkey\t value\n\tgreeting\t hello\n\tKöln\t Grüße 👩‍🔬\n",
        "\"key\";\"value\"\ngreeting;hello\nKöln;Grüße 👩‍🔬\n",
        "\nKey , VALUE\ngreeting , hello\nKöln, \"Grüße 👩‍🔬\"\n",
        "\"value\",\"key\"\n\"hello\",\"greeting\"\n\"Grüße 👩‍🔬\",\"Köln\"\n",
        "key,value,\ngreeting,hello,\nKöln,Grüße 👩‍🔬,\n,,\n",
        "key,value,revision\ngreeting,hello,5\nKöln,Grüße 👩‍🔬,6\n"
      })
  void detectsTableFormatFromHeader(String text) throws IOException {
    assertThat(load(text)).isEqualTo(OBJECTS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"a\",\"value\":\"1\"}{\"key\":\"b\",\"value\":\"2\"}",
        "{\"key\":\"a\",\"value\":\"1\"} {\"value\":\"2\",\"revision\":7,\"key\":\"b\"}",
        "[{\"key\":\"a\",\"value\":\"1\"},\n{\"key\":\"b\",\"value\":\"2\"}]",
        "{\n  \"key\": \"a\",\n  \"value\": \"1\"\n}\n{\n  \"key\": \"b\",\n  \"value\": \"2\"\n}"
      })
  void acceptsAnyJsonLayout(String text) throws IOException {
    assertThat(load(text))
        .isEqualTo("{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"2\"}\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          1.10 | 1.10
          1e400 | 1e400
          -0 | -0
          -0.0 | -0.0
          12345678901234567890 | 12345678901234567890
          0.1000000000000000000000000001 | 0.1000000000000000000000000001
          true | true
          null | null
          "" | ``
          " 1.10 " | ` 1.10 `
          "\\u00fc" | ü
          [ 1.10, {"a" : null, "b" : "\\"" } ] | [1.10,{"a":null,"b":"\\""}]
          """)
  void preservesValuesExactly(String json, String value) throws IOException {
    Path file = write(("{\"key\":\"a\",\"value\":" + json + "}").getBytes(StandardCharsets.UTF_8));

    assertThat(load(file)).isEqualTo(Json.object().put("key", "a").put("value", value) + "\n");
  }

  @Test
  void cellsMayContainSeparatorsQuotesAndNewlines() throws IOException {
    String text = "key,value\na,\"1, \"\"2\"\"\r\n3\"\nb, 5\" pipe \n";

    assertThat(load(text))
        .isEqualTo(
            Json.object().put("key", "a").put("value", "1, \"2\"\r\n3")
                + "\n"
                + Json.object().put("key", "b").put("value", " 5\" pipe ")
                + "\n");
  }

  @Test
  void legacyEncodingRequiresOption() throws IOException {
    Path file = write("key,value\nx,Grüße\n".getBytes(Charset.forName("windows-1252")));

    assertThat(load(file, "--encoding", "windows-1252"))
        .isEqualTo("{\"key\":\"x\",\"value\":\"Grüße\"}\n");
    CommandResult run = run(file);
    run.assertExits(2).isEmpty();
    assertThat(run.err())
        .startsWith("quorate: " + file + " is not UTF-8 text")
        .contains("--encoding windows-1252");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key,value\na,1", "{\"key\":\"a\",\"value\":1}"})
  void rejectsUtf16WithoutByteOrderMark(String text) throws IOException {
    assertThat(run(write(text.getBytes(StandardCharsets.UTF_16LE))).err())
        .contains("is not UTF-8 text", "--encoding UTF-16LE");
  }

  @ParameterizedTest
  @CsvSource({"'b,Köln', is not UTF-8 text", "'b,K\0ln', line 20002 contains a NUL character"})
  void findsInvalidBytesFarIntoTheFile(String row, String message) throws IOException {
    String text = "key,value\n" + "a,hello\n".repeat(20_000) + row;

    CommandResult run = run(write(text.getBytes(StandardCharsets.ISO_8859_1)));

    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains(message);
  }

  @Test
  void limitsTheLengthOfARow() throws IOException {
    String text = "key,value\na,\"1\n" + "b,hello\n".repeat(5 << 20);

    assertThat(run(write(text.getBytes(StandardCharsets.UTF_8))).err())
        .contains("line 2 is too long. Check for a missing closing quote");
  }

  @Test
  void skipsIgnoredFields() throws IOException {
    Path table = write("key,value,Note,by\na,1,x,y\n".getBytes(StandardCharsets.UTF_8));
    assertThat(load(table, "--ignore", "note,by")).isEqualTo("{\"key\":\"a\",\"value\":\"1\"}\n");

    Path objects =
        write("{\"key\":\"a\",\"value\":1,\"note\":{}}".getBytes(StandardCharsets.UTF_8));
    assertThat(load(objects, "--ignore", "note")).isEqualTo("{\"key\":\"a\",\"value\":\"1\"}\n");
  }

  @Test
  void loadIdIsStableAcrossReleases() throws IOException {
    Path lines = write(OBJECTS.getBytes(StandardCharsets.UTF_8));
    FileSource source = FileSource.check(lines, parseOptions(lines));
    assertThat(source.id()).isEqualTo("9bf1d34a575845f7f9b8be23c1b99e15");
    assertThat(source.count()).isEqualTo(2);

    Path together = write(OBJECTS.replace("\n", "").getBytes(StandardCharsets.UTF_8));
    assertThat(FileSource.check(together, parseOptions(together)).id()).endsWith(" items");
  }

  private static FileSource.ParseOptions parseOptions(Path file) {
    return new FileSource.ParseOptions(file.toString(), StandardCharsets.UTF_8, Set.of());
  }

  private String load(String text) throws IOException {
    return load(text.getBytes(StandardCharsets.UTF_8));
  }

  private String load(byte[] content) throws IOException {
    return load(write(content));
  }

  private String load(Path file, String... options) {
    CommandResult run = run(file, options);
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    return run.out();
  }

  private CommandResult run(Path file, String... options) {
    return CommandResult.run("kv load --connect h:1 --dry-run", file, options);
  }

  private Path write(byte[] content) throws IOException {
    return Files.write(tempDir.resolve("file"), content);
  }
}
