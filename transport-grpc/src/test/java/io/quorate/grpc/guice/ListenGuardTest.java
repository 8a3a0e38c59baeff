// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.network.GrpcNetwork;
import io.quorate.grpc.network.GrpcSettings;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which settings may listen beyond loopback. No port is bound. */
final class ListenGuardTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.1  | false | ''
          127.0.0.1 | false | listen = 0.0.0.0
          127.0.0.1 | false | listen = "[::]"
          10.0.0.1  | false | SHOP, grpc.plain-tokens = true
          10.0.0.1  | true  | grpc.client-certificates = false
          10.0.0.1  | true  | grpc.client-certificates = false, SHOP, access.read = anybody
          """)
  void refuses(String host, boolean tls, String settings) {
    assertThatThrownBy(() -> check(host, tls, settings))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContainingAll("is not a loopback address", "quorate.insecure = true");
    assertThatCode(() -> check(host, tls, "insecure = true\n" + settings))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          127.0.0.2 | false | ''
          ::1       | false | ''
          localhost | false | ''
          10.0.0.1  | false | listen = 127.0.0.1
          10.0.0.1  | true  | ''
          10.0.0.1  | true  | access.write = anybody
          10.0.0.1  | true  | grpc.client-certificates = false, SHOP
          """)
  void accepts(String host, boolean tls, String settings) {
    assertThatCode(() -> check(host, tls, settings)).doesNotThrowAnyException();
  }

  private static void check(String host, boolean tls, String text) {
    String shop = "access { write = [shop], tokens.shop = " + "a".repeat(64) + " }";
    ConfigDocument document = ConfigDocument.parse("quorate {" + text.replace("SHOP", shop) + "}");
    Path pem = Path.of("unread.pem");
    GrpcSettings settings =
        GrpcTransportPlugin.read(
            document.section("quorate.grpc"), tls ? new TlsSettings(pem, pem, pem) : null);
    assertThat(document.problems()).isEmpty();
    new GrpcNetwork(settings, ProcessResources.SHARED).checkMayOpen(new Endpoint(host, 7101));
  }
}
