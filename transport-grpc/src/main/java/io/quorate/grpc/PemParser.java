// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;

/**
 * Parses PEM certificates with Netty's parser, which is accessible only to subclasses of {@code
 * SslContext}.
 */
abstract class PemParser extends SslContext {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN [A-Z0-9 ]*CERTIFICATE-----");

  private PemParser() {}

  /**
   * Parses all certificates in a file.
   *
   * @throws IllegalArgumentException if there are none, or the last one is truncated
   */
  static X509Certificate[] parseCertificates(byte[] pem) {
    X509Certificate[] found;
    try {
      found = toX509Certificates(new ByteArrayInputStream(pem));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "contains no valid certificate. Use a complete PEM file", e);
    }
    long begun = BEGIN.matcher(new String(pem, StandardCharsets.ISO_8859_1)).results().count();
    if (found.length == 0 || found.length < begun) {
      throw new IllegalArgumentException("is truncated. Use a complete PEM file");
    }
    return found;
  }
}
