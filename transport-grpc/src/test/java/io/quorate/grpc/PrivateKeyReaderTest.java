// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrivateKeyReaderTest {
  /** Removing the PKCS #8 header from the JDK's encoding leaves a PKCS #1 or SEC 1 key. */
  @ParameterizedTest
  @CsvSource({
    "RSA, 1024, 0, PRIVATE KEY",
    "RSA, 1024, 0, RSA PRIVATE KEY",
    "RSA, 1024, 26, RSA PRIVATE KEY",
    "EC, 256, 28, EC PRIVATE KEY",
    "Ed25519, 255, 0, PRIVATE KEY",
  })
  void parsesKey(String algorithm, int bits, int headerBytes, String label) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    byte[] pkcs8 = pair.getPrivate().getEncoded();
    String body =
        Base64.getMimeEncoder()
            .encodeToString(Arrays.copyOfRange(pkcs8, headerBytes, pkcs8.length));
    String pem = "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";

    PrivateKey key =
        PrivateKeyReader.parse(pem.getBytes(StandardCharsets.US_ASCII), pair.getPublic());

    assertThat(key).isEqualTo(pair.getPrivate());
    assertThat(PrivateKeyReader.matches(key, pair.getPublic())).isTrue();
    assertThat(PrivateKeyReader.matches(key, generator.generateKeyPair().getPublic())).isFalse();
  }
}
