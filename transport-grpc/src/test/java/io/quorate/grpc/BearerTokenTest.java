// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BearerTokenTest {
  @TempDir private Path directory;

  private BearerToken token(String text) throws IOException {
    return new BearerToken(Files.writeString(directory.resolve("shop.token"), text), false);
  }

  @Test
  void stripsTrailingNewline() throws IOException {
    Endpoint here = new Endpoint("127.0.0.1", 7101);
    assertThat(BearerToken.fromHeaders(token("s3cret\n").headers(here, false))).isEqualTo("s3cret");
    assertThat(BearerToken.hashes("s3cret"))
        .as("sha256sum output without and with a trailing newline")
        .containsExactly(
            "1ec1c26b50d5d3c58d9583181af8076655fe00756bf7285940ba3670f99fcba0",
            "82ba9d712d21dc7585dd6a1f29790679985547f009baee10ea2e3edd41ce957d",
            "ba420759dbbcb2b01a3eec8ab6b3488def8d5c08c675939d408ac25c65c4561e");
  }

  @Test
  void isNotSentInPlaintextToRemoteHosts() throws IOException {
    BearerToken token = token("s3cret");
    for (String host : new String[] {"localhost", "127.0.0.1", "127.1.2.3", "::1"}) {
      assertThat(token.headers(new Endpoint(host, 7101), false).keys()).as(host).hasSize(1);
    }
    for (String host : new String[] {"192.0.2.1", "n1.example", "2001:db8::1"}) {
      Endpoint away = new Endpoint(host, 7101);
      assertThatThrownBy(() -> token.headers(away, false))
          .hasMessage(
              "quorate.grpc.token-file would send tokens to "
                  + away
                  + " in plain text. Configure quorate.tls, or set 'quorate.grpc.plain-tokens ="
                  + " true' on a trusted network");
      assertThat(token.headers(away, true).keys()).hasSize(1);
      assertThat(new BearerToken(token.file(), true).headers(away, false).keys()).hasSize(1);
    }
  }

  @Test
  void rejectsInvalidTokenFile() throws IOException {
    for (String text : new String[] {"", "\n", "two words", "zwölf", "a\nb", "a".repeat(5_000)}) {
      BearerToken token = token(text);
      assertThatThrownBy(token::verify)
          .hasMessageStartingWith("quorate.grpc.token-file: " + token.file())
          .hasMessageContaining("must contain a single token");
    }
    assertThatThrownBy(() -> new BearerToken(directory.resolve("none"), false).verify())
        .hasMessageContaining("quorate.grpc.token-file: cannot read " + directory.resolve("none"));
  }

  @Test
  void acceptsFilesWrittenOnWindows() throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Path file = Files.writeString(directory.resolve("shop.token"), "\uFEFFs3cret\r\n", charset);
      BearerToken token = new BearerToken(file, false);

      assertThat(BearerToken.fromHeaders(token.headers(new Endpoint("127.0.0.1", 7101), false)))
          .isEqualTo("s3cret");
    }
  }
}
