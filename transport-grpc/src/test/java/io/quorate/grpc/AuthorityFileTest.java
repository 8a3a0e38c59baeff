// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorityFileTest {
  @TempDir private Path directory;

  private static TlsFiles tokenClient(Path authority) {
    return new TlsFiles(Path.of(""), Path.of(""), authority, false);
  }

  @Test
  @Tag("full")
  void expiredAuthorityBesideValidOneIsOnlyAWarning() throws Exception {
    TestCertificates certificates = new TestCertificates(directory);
    TlsFiles replica = certificates.createSelfSigned("valid", false, "valid");
    Path expired = certificates.issue("old", "valid", false, "-3d", 1).certificate();
    Files.write(replica.trusted(), Files.readAllBytes(expired), StandardOpenOption.APPEND);

    for (TlsFiles files : List.of(replica, tokenClient(replica.trusted()))) {
      assertThat(files.expiryWarnings())
          .singleElement()
          .asString()
          .contains("CN=old", "is still trusted");
      assertThat(TlsIdentity.of(files).certificateError(CertificateUsage.CLIENT)).isEmpty();
    }
    assertThat(tokenClient(expired).expiryWarnings())
        .singleElement()
        .asString()
        .contains("Renew it");
  }

  @Test
  void rejectsOversizedFile() throws IOException {
    Path file = Files.write(directory.resolve("large.pem"), new byte[(4 << 20) + 1]);

    assertThatThrownBy(tokenClient(file)::verify)
        .hasMessageContainingAll("tls.authority", "large.pem is too large (limit: 4 MiB)");
  }
}
