// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;

/**
 * Parses PEM files with the same Netty parser that connections use. That parser is accessible only
 * to subclasses of {@code SslContext}.
 */
abstract class PemParser extends SslContext {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN [A-Z0-9 ]*CERTIFICATE-----");

  private PemParser() {}

  /**
   * Parses all certificates in a file.
   *
   * @throws IllegalArgumentException if there are none, or the last one is truncated
   */
  static X509Certificate[] certificates(byte[] pem) {
    X509Certificate[] found;
    try {
      found = toX509Certificates(new ByteArrayInputStream(pem));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("contains no valid certificate", e);
    }
    long begun = BEGIN.matcher(new String(pem, StandardCharsets.ISO_8859_1)).results().count();
    if (found.length == 0 || found.length < begun) {
      throw new IllegalArgumentException("is truncated");
    }
    return found;
  }

  /**
   * Parses the private key in a file.
   *
   * @throws IllegalArgumentException if there is no readable key
   */
  static PrivateKey key(byte[] pem) {
    try {
      return toPrivateKey(new ByteArrayInputStream(pem), null);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("contains no valid private key", e);
    }
  }

  /** Returns true if the private key matches the public key. */
  static boolean keysMatch(PrivateKey key, PublicKey publicKey) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> "";
        };
    if (algorithm.isEmpty()) {
      return true; // other algorithms are checked by the first handshake
    }
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // different algorithm or key length
    }
  }
}
