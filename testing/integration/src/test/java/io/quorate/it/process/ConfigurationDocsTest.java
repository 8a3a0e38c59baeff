// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.api.NodeId;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that {@code docs/operating/configuration.md} lists every setting exactly once, with its
 * default.
 */
class ConfigurationDocsTest {

  /** Matches a table row, and captures its keys and default. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `([a-z0-9.`, -]+)` \\| ([^|]+) \\| [^|]+ \\|$");

  private static final Pattern VALUE = Pattern.compile("`([^`]+)`");
  private static final Pattern UNSET = Pattern.compile("(?m)^ *# not set: (.+)$");

  /** A configuration with the required settings and all optional sections. */
  private static final String MINIMAL_CONFIG =
      """
      quorate {
        group = orders
        backend = %s
        members.n1 = "127.0.0.1:7101"
        s3.bucket = orders
        tls { certificate = "PEM", key = "PEM", authority = "PEM" }
        access { read = [ann], write = [ann], operate = [ann] }
        backup.to = backups
      }
      """;

  @TempDir private Path directory;

  @Test
  void hasEveryKeyOnceWithItsDefault() throws IOException {
    SortedMap<String, String> read = new TreeMap<>();
    for (String backend : List.of("raft", "vsr", "s3", "paxos")) {
      read.putAll(read(backend));
    }
    assertThat(read).containsEntry("sessions.max", "100000").containsEntry("s3.region", "");
    assertThat(documentedDefaults()).isEqualTo(read);
  }

  /**
   * Returns the documented defaults by key. A setting without a default maps to an empty string.
   */
  private static SortedMap<String, String> documentedDefaults() throws IOException {
    SortedMap<String, String> documented = new TreeMap<>();
    String page = DocumentationFiles.read("docs/operating/configuration.md");
    for (MatchResult row : ROW.matcher(page).results().toList()) {
      Matcher value = VALUE.matcher(row.group(2));
      for (String key : row.group(1).split("`, `")) {
        String before = documented.put(key, value.matches() ? value.group(1) : "");
        assertThat(before).as("duplicate row for " + key).isNull();
      }
      if (!value.matches()) {
        assertThat(row.group(2)).as(row.group(1)).isIn("none", "required");
      }
    }
    return documented;
  }

  private SortedMap<String, String> read(String backend) throws IOException {
    Path pem = Files.writeString(directory.resolve("any.pem"), "");
    String least = MINIMAL_CONFIG.formatted(backend).replace("PEM", pem.toString());
    String effective = QuorateConfig.parse(least, NodeId.of("n1")).effective();
    SortedMap<String, String> read = new TreeMap<>();
    Config keys = ConfigFactory.parseString(effective).getConfig("quorate");
    keys.entrySet().forEach(each -> read.put(each.getKey(), "" + each.getValue().unwrapped()));
    Matcher unset = UNSET.matcher(effective);
    assertThat(unset.find()).isTrue();
    for (String key : unset.group(1).split(", ")) {
      read.put(key, "");
    }
    for (Map.Entry<String, ?> given :
        ConfigFactory.parseString(least).getConfig("quorate").entrySet()) {
      read.computeIfPresent(given.getKey(), (key, value) -> "");
    }
    read.remove("members.n1");
    read.put("members", "");
    read.put("access.tokens", ""); // Like members, this section has user-defined keys.
    return read;
  }
}
