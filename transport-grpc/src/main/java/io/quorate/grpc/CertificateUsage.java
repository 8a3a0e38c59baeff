// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The role of a certificate in a TLS handshake. Key usage extensions can restrict the allowed
 * roles.
 */
enum CertificateUsage {
  SERVER("serverAuth", "1.3.6.1.5.5.7.3.1", "accept connections"),
  CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2", "connect to a replica");

  private static final String ANY_EXTENDED_KEY_USAGE = "2.5.29.37.0";
  private static final int DIGITAL_SIGNATURE = 0;

  private final String label;
  private final String oid;
  private final String purpose;

  CertificateUsage(String label, String oid, String purpose) {
    this.label = label;
    this.oid = oid;
    this.purpose = purpose;
  }

  /**
   * Returns an error message if the certificate forbids this role. An absent extension allows every
   * role.
   *
   * @param subject a description such as "the certificate tls/node.pem"
   */
  Optional<String> check(String subject, X509Certificate certificate) {
    return missingUsage(certificate)
        .map(usage ->
            "%s cannot be used to %s. Reissue it with the %s".formatted(subject, purpose, usage));
  }

  private Optional<String> missingUsage(X509Certificate certificate) {
    boolean[] usages = certificate.getKeyUsage();
    if (usages != null && !usages[DIGITAL_SIGNATURE]) {
      return Optional.of("key usage digitalSignature");
    }
    return hasExtendedUsage(certificate)
        ? Optional.empty()
        : Optional.of("extended key usage " + label);
  }

  private boolean hasExtendedUsage(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(oid) || usages.contains(ANY_EXTENDED_KEY_USAGE);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
