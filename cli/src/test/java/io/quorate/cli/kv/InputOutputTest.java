// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.cli.Main;
import io.quorate.cli.support.StandardStream;
import io.quorate.cli.support.StandardStream.Destination;
import io.quorate.cli.support.Table;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that arguments and output are either complete and unchanged, or reported as a failure. */
final class InputOutputTest {
  private static final String CONTROLS = "a\nb\tc\r\033[2J\u009b\u202e\u2028\udb40\udc41";
  private static final String ESCAPED =
      "a\\u000ab\\u0009c\\u000d\\u001b[2J\\u009b\\u202e\\u2028\\udb40\\udc41";

  @TempDir private static Path directory;
  @AutoClose private static LocalCluster group;

  @BeforeAll
  static void start() {
    group = new LocalCluster(directory, "raft", 1, KvStateMachine::new).startAll();
    put(CONTROLS, CONTROLS);
    put("city1", "Köln東");
    put("city2", "Oslo");
  }

  private static void put(String key, String value) {
    GroupFixture.put(group.node("n1"), key, value);
  }

  private static String[] arguments(String command) {
    return ("--config=" + group.config() + "|" + command.replace(' ', '|')).split("\\|", -1);
  }

  private static CommandResult run(String command) {
    return CommandResult.of((Object[]) arguments(command));
  }

  private static CommandResult run(String command, PrintStream out, Destination destination) {
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine()
            .setOut(new StandardStream(out, destination))
            .setErr(new PrintWriter(err))
            .execute(arguments(command));
    return new CommandResult(code, "", err.toString());
  }

  private static CommandResult runUnwritable(String command, Destination destination) {
    PrintStream closed = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    closed.close();
    return run(command, closed, destination);
  }

  private static ByteArrayOutputStream runInLatin1(String command, Destination destination) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(run(command, new PrintStream(out, true, ISO_8859_1), destination).code()).isZero();
    return out;
  }

  @ParameterizedTest
  @ValueSource(strings = {"K\uFFFDln", "-hello", "-Very", "-h", "-h=false", "-V", "--help"})
  void refusesValueThatItWouldNotStore(String value) {
    assertThat(run("kv put refused " + value).code()).isEqualTo(2);
    assertThat(run("kv get refused").code()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-hello", "_NULL_", "", "$${x}"})
  void storesUnusualValue(String value) {
    assertThat(run("kv put -- unusual " + value).err()).isEmpty();
    assertThat(run("kv get unusual").out()).isEqualTo(value + "\n");
  }

  @Test
  void refusesArgumentFileThatIsNotUtf8() throws IOException {
    Path file = Files.writeString(directory.resolve("arguments"), "refused Köln", ISO_8859_1);

    assertThat(run("kv put @" + file).err()).contains("Save the file as UTF-8");
  }

  @Test
  void reportsOnlyScansThatWereCut() {
    CommandResult cut = run("kv scan city --json --limit 1");

    assertThat(cut.out()).hasLineCount(1);
    assertThat(cut.err()).contains("more keys match", "Omit it");
    assertThat(run("kv scan city --limit 2").err()).isEmpty();
  }

  @Test
  void scanPassesTheEmptyKeyAndKeepsItsLimit() {
    put("", "x".repeat(300_000));
    put("\0", "x");

    assertThat(run("kv scan --limit 3").out().lines().map(row -> row.split("\t", -1)[0]))
        .containsExactly("", "\\u0000", ESCAPED);
    assertThat(run("kv scan --limit 1").out().lines()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv scan --json",
        "kv get city1",
        "kv watch --since 0",
        "kv load --dry-run --generate 999999999999",
        "kv get --help",
        "status",
        "serve --node n1 --print-config",
        "version"
      })
  void failsIfOutputIsLost(String command) {
    CommandResult result = runUnwritable(command, Destination.FILE);

    assertThat(result.err()).containsOnlyOnce("cannot write to standard output");
    assertThat(result.code()).isEqualTo(3);
  }

  @Test
  void watchEndsQuietlyWhenThePipeIsClosed() {
    assertThat(runUnwritable("kv watch --since 0", Destination.PIPE))
        .isEqualTo(new CommandResult(3, "", ""));
  }

  @Test
  void lostOutputDoesNotHideTheOutcomeOfAWrite() {
    CommandResult applied = runUnwritable("kv cas lock mine --absent --json", Destination.PIPE);
    CommandResult refused = runUnwritable("kv cas lock mine --absent --json", Destination.PIPE);

    applied.assertFails(3).contains("was applied");
    refused.assertFails(1).contains("cannot write").doesNotContain("applied");
  }

  @Test
  void storedTextCannotForgeRowsOrMessages() {
    String row = ESCAPED + "\t" + ESCAPED + "\n";
    Table table = new Table("KEY");
    table.add(CONTROLS);
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text));

    assertThat(text).hasToString("KEY\n" + ESCAPED + "\n");
    assertThat(run("kv scan a").out()).isEqualTo(row);
    assertThat(run("kv watch a --since 0 --count 1").out()).endsWith("\tput\t" + row);
    assertThat(run("kv cas " + CONTROLS + " x --absent").err()).hasLineCount(1).contains(ESCAPED);
    assertThat(run("kv incr " + CONTROLS).err()).contains("a\n  b\tc\\u000d\\u001b");
  }

  @Test
  void getEscapesOnlyOnATerminal() {
    String get = "kv get " + CONTROLS;

    assertThat(runInLatin1(get, Destination.FILE).toString(UTF_8)).isEqualTo(CONTROLS + "\n");
    assertThat(runInLatin1(get, Destination.TERMINAL).toString(ISO_8859_1))
        .startsWith("a\nb\tc\\u000d\\u001b[2J\\u009b");
    assertThat(runInLatin1("kv get city1", Destination.TERMINAL).toString(ISO_8859_1))
        .isEqualTo("Köln\\u6771\n");
  }

  @Test
  void exportIsEscapedAndLoadsUnchanged() throws IOException {
    String export = run("kv scan a --json").out();
    assertThat(export).matches("[ -~]+\n");
    assertThat(run("kv delete " + CONTROLS).out()).startsWith("deleted");

    assertThat(run("kv load " + Files.writeString(directory.resolve("export"), export)).code())
        .isZero();
    assertThat(run("kv get " + CONTROLS).out()).isEqualTo(CONTROLS + "\n");
  }
}
