// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code admin check} and {@code admin bundle} on a running group. */
@Tag("full")
class SupportBundleCommandTest extends GroupFixture {

  private static SortedMap<String, String> read(Path file) throws Exception {
    SortedMap<String, String> texts = new TreeMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        byte[] text = zip.getInputStream(entry).readAllBytes();
        texts.put(entry.getName(), new String(text, StandardCharsets.UTF_8));
      }
    }
    return texts;
  }

  @Test
  void bundleContainsAllDiagnostics() throws Exception {
    Path file = directory.resolve("group.zip");
    create("raft", 3).startAll();
    group.awaitLeader();

    CommandResult run = run("admin bundle --out", file);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).startsWith(file + " was created");
    assertThat(CommandResult.of("admin", "bundle", "--config", "x", "--out", file).err())
        .contains(file + " already exists. Choose another file with --out");

    CommandResult check = run("admin check --json");
    JsonNode findings = check.json().get("findings");
    assertThat(findings.findValuesAsText("node")).contains("n1", "n2", "n3");
    assertThat(findings.findValuesAsText("part")).contains("disk", "network", "clock");
    SortedMap<String, String> texts = read(file);
    assertThat(texts)
        .containsOnlyKeys(
            "check.txt",
            "files-n1.txt",
            "files-n2.txt",
            "files-n3.txt",
            "members.txt",
            "settings.conf",
            "status.json",
            "status.txt",
            "versions.txt");
    assertThat(texts.get("settings.conf")).contains("election-timeout = 1 s .. 2 s");
    assertThat(new ObjectMapper().readTree(texts.get("status.json")).get("replicas")).hasSize(3);
    assertThat(texts.get("files-n1.txt")).contains("in use");
    assertThat(texts.get("versions.txt")).contains("quorate: ", "java: ");
  }

  @Test
  void redactsSecrets() {
    assertThat(
            SupportBundleCommand.redactSecrets(
                """
                  backup.to = "s3://joe:sesame@10.0.0.1/backups"
                  s3.secret-key = sesame
                  tls.key = node.key
                """))
        .isEqualTo(
            """
              backup.to = "s3://(redacted)@10.0.0.1/backups"
              s3.secret-key = "(redacted)"
              tls.key = node.key
            """);
  }
}
