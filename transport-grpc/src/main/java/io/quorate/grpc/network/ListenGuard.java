// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.access.InvalidRulesException;
import io.quorate.node.config.ConfigurationException;
import java.util.function.Supplier;

/**
 * Keeps a replica from listening beyond loopback while a caller without credentials has any access.
 * Only TLS authenticates peers, so access rules without it do not count.
 */
final class ListenGuard {
  private ListenGuard() {}

  /**
   * Returns the access control of a replica that binds the given address. May block on DNS.
   *
   * @throws ConfigurationException if the replica must not listen there
   */
  static AccessControl protect(GrpcSettings settings, ListenAddress listen) {
    TlsFiles tls = settings.tls();
    Supplier<AccessRules> source = settings.access();
    if ((tls != null && tls.clientCertificates())
        || settings.listen().insecure()
        || listen.resolvesToLoopback()) {
      return accessControl(settings);
    }
    if (tls == null) {
      throw refusal(
          listen,
          "Configure quorate.tls"
              + (source == null ? "" : ", without which any caller can pose as a replica"));
    }
    if (source == null) {
      throw refusal(
          listen, "Configure quorate.access, or remove 'grpc.client-certificates = false'");
    }
    // An edit must not open what a start would refuse to open.
    return new AccessControl(() -> {
      AccessRules rules = source.get();
      if (rules.defaultLevel() != AccessLevel.NONE) {
        throw new InvalidRulesException(
            rules,
            refusal(
                listen,
                "Remove 'anybody' from quorate.access, or remove 'grpc.client-certificates ="
                    + " false'"));
      }
      return rules;
    });
  }

  /** Returns the configured access control, or else the default for the TLS settings. */
  static AccessControl accessControl(GrpcSettings settings) {
    Supplier<AccessRules> source = settings.access();
    if (source != null) {
      return new AccessControl(source);
    }
    TlsFiles tls = settings.tls();
    return AccessControl.of(
        tls != null && tls.clientCertificates() ? AccessRules.CERTIFIED : AccessRules.OPEN);
  }

  private static ConfigurationException refusal(ListenAddress listen, String fix) {
    return new ConfigurationException(
        "%s is not a loopback address, and callers there would need no credentials. %s. To run without authentication, set 'quorate.insecure = true'"
            .formatted(listen.host(), fix));
  }
}
