// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.network.GrpcSettings;
import io.quorate.node.config.ConfigDocument;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing and validation of {@code quorate.listen}. */
final class ListenConfigTest {
  private static GrpcSettings read(ConfigDocument document) {
    return GrpcTransportPlugin.read(document.section("quorate.grpc"), null);
  }

  private static List<String> problems(String settings) {
    ConfigDocument document = ConfigDocument.parse("quorate {" + settings + "}");
    var _ = read(document);
    return document.problems();
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0, 0.0.0.0, 0", "pod:7200, pod, 7200", "[::], ::, 0", "[::1]:7200, ::1, 7200"})
  void portIsOptional(String text, String host, int port) {
    ConfigDocument document = ConfigDocument.parse("quorate.listen = \"" + text + "\"");

    assertThat(read(document).listen().address()).isEqualTo(new ListenAddress(host, port));
    assertThat(document.problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"7101", ":7101", "::", "pod:0", "pod:70000", "http://pod", "a b"})
  void rejectsInvalidAddress(String text) {
    assertThat(problems("listen = \"" + text + "\""))
        .singleElement()
        .asString()
        .contains("quorate.listen", text, "host:port");
  }

  @Test
  void rejectsUnencryptedTokensOnAnExternalInterface() {
    String access = "access { read = [shop], tokens.shop = " + "a".repeat(64) + " }, ";

    assertThat(problems(access + "listen = 0.0.0.0"))
        .singleElement()
        .asString()
        .contains("quorate.listen", "unencrypted tokens");
    assertThat(problems(access + "listen = 127.0.0.1")).isEmpty();
    assertThat(problems(access + "listen = 0.0.0.0, grpc.plain-tokens = true")).isEmpty();
  }
}
