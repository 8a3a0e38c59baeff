// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.network.GrpcSettings;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests parsing and validation of the {@code quorate.access} settings. */
final class AccessConfigParserTest {
  private static final String HASH =
      "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";
  private static final TlsSettings TLS = TlsSettings.ofClient(Path.of("authority.pem"));

  private static GrpcSettings read(ConfigDocument document, @Nullable TlsSettings tls) {
    return GrpcTransportPlugin.read(document.section("quorate.grpc"), tls);
  }

  private static List<String> problems(String access) {
    ConfigDocument document = ConfigDocument.parse("quorate {\n" + access + "\n}");
    var _ = read(document, null);
    document.refuseUnknownKeys("quorate.access");
    return document.problems();
  }

  @Test
  void parsesListsAndCommaSeparatedNames() {
    ConfigDocument document =
        ConfigDocument.parse(
            """
            quorate.access {
              read = [dashboard, "shop"]
              write = "shop, billing"
              operate = ["ann@example.org"]
              tokens { "shop.eu" = %s }
            }
            """
                .formatted(HASH.toUpperCase(java.util.Locale.ROOT)));
    GrpcSettings settings = read(document, TLS);
    assertThat(document.problems()).isEmpty();
    assertThat(settings.access().get())
        .isEqualTo(
            new AccessRules(
                Map.of(HASH, "shop.eu"),
                Map.of(
                    "dashboard", AccessLevel.READ,
                    "shop", AccessLevel.WRITE,
                    "billing", AccessLevel.WRITE,
                    "ann@example.org", AccessLevel.OPERATE),
                AccessLevel.NONE,
                true));
    ConfigDocument printed = ConfigDocument.parse(document.effective("quorate"));
    assertThat(read(printed, TLS).access().get()).isEqualTo(settings.access().get());
  }

  @Test
  void missingSectionAllowsAllAccess() {
    ConfigDocument document = ConfigDocument.parse("quorate.group = orders");
    assertThat(read(document, null).access()).isNull();
    assertThat(document.effective("quorate")).doesNotContain("access");
  }

  @Test
  void wildcardGrantsOpenAccess() {
    ConfigDocument document =
        ConfigDocument.parse("quorate.access { operate = anybody, peers = any }");
    assertThat(read(document, null).access().get()).isEqualTo(AccessRules.OPEN);
  }

  @Test
  void reportsErrorsWithoutLeakingTokens() {
    assertThat(problems("access { tokens { \"shop@eu\" = hunter2 }, write = \"shop@eu\" }"))
        .first()
        .asString()
        .startsWith(
            "quorate.access.tokens.\"shop@eu\" (line 2) is not a SHA-256 hash. Use the 64 hex"
                + " digits")
        .doesNotContain("hunter2");
    assertThat(problems("access { peers = named }"))
        .containsExactly(
            "quorate.access.write is missing. Set at least one of 'read', 'write' and 'operate' to"
                + " a list of names or to anybody");
    assertThat(problems("access { write = ann }"))
        .containsExactly(
            "quorate.access.write (line 2) lists ann, which has no token in quorate.access.tokens."
                + " Add a token, or configure quorate.tls to use certificates");
    assertThat(problems("access { wirte = anybody, read = anybody }"))
        .containsExactly(
            "quorate.access.wirte (line 2) is not a known key; did you mean quorate.access.write?");
    assertThat(problems("access { read = [1, 2] }"))
        .first()
        .asString()
        .contains("must be a list of non-empty names");
    assertThat(problems("access { write = a, tokens { a = " + HASH + ", b = " + HASH + " } }"))
        .containsExactly(
            "quorate.access.tokens.b (line 2) duplicates the token of a. Use a different token for"
                + " each name");
  }

  @Test
  void tokensRequireTlsBetweenMachines() {
    String access = "access { write = shop, tokens { shop = " + HASH + " } }\n";
    assertThat(problems(access + "members { n1 = \"127.0.0.1:1\", n2 = \"localhost:1\" }"))
        .isEmpty();
    String apart = access + "members { n1 = \"127.0.0.1:1\", n2 = \"10.0.0.2:1\" }\n";
    assertThat(problems(apart))
        .containsExactly(
            "quorate.access.tokens (line 2) would send tokens to 10.0.0.2:1 in plain text."
                + " Configure quorate.tls, or set 'quorate.grpc.plain-tokens = true' on a trusted"
                + " network");
    assertThat(problems(apart + "grpc.plain-tokens = true")).isEmpty();
  }
}
