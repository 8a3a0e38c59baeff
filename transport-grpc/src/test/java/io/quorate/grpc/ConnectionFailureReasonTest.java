// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.node.config.Endpoint;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionFailureReasonTest {
  @Test
  void suggestsTlsIfAPlaintextConnectionIsClosed() {
    for (String text : List.of("Network closed for unknown reason", "Connection reset by peer")) {
      Status closed = Status.UNAVAILABLE.withDescription(text);
      var reason = ConnectionFailureReason.of(new Endpoint("127.0.0.1", 7101), closed, null);
      assertThat(reason.text())
          .endsWith("If that replica uses TLS, configure quorate.tls here too");
      assertThat(reason.isPersistent()).as("the replica may only be stopping").isFalse();
    }
  }

  @Test
  void namesTheSettingsForAMissingClientCertificate() {
    Status alert = Status.UNAVAILABLE.withDescription("TLSV1_ALERT_CERTIFICATE_REQUIRED");
    var authorityOnly = new TlsFiles(Path.of(""), Path.of(""), Path.of("authority.pem"), true);
    var reason = ConnectionFailureReason.of(new Endpoint("127.0.0.1", 7101), alert, authorityOnly);
    assertThat(reason.text())
        .startsWith("127.0.0.1:7101 requires a client certificate. Set quorate.tls.certificate");
    assertThat(reason.isPersistent()).isTrue();
  }
}
