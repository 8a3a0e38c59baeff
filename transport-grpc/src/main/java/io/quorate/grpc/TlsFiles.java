// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.config.Endpoint;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The PEM files that configure TLS for all connections of a node. They may be renewed in place, and
 * later inbound and outbound connections use the new contents (see {@link TlsIdentity}).
 *
 * <p>Replicas always authenticate each other against {@code trusted}. Clients verify the replica's
 * certificate, and must present their own if {@code clientCertificates} is true.
 *
 * @param certificate this node's certificate chain, leaf first, or an empty path for a client
 *     without one. It must name the host at which other nodes reach this one.
 * @param key the certificate's unencrypted private key, or an empty path if there is no certificate
 * @param trusted the certificates of the CAs that sign the group's certificates
 * @param clientCertificates whether clients without a certificate are rejected
 */
public record TlsFiles(Path certificate, Path key, Path trusted, boolean clientCertificates) {

  /**
   * Returns true if a certificate is configured. It is required for replicas and optional for
   * clients.
   */
  public boolean hasCertificate() {
    return !certificate.toString().isEmpty();
  }

  /**
   * Validates the files, and logs a warning if a certificate has expired or expires soon.
   *
   * @throws IllegalArgumentException if a file is invalid; the message names the setting and the
   *     file
   */
  public void verify() {
    var _ = TlsIdentity.of(this);
  }

  /**
   * Returns the credentials for an outbound connection. Reloads the files first, but uses the
   * previous contents if that takes too long.
   */
  CompletableFuture<ChannelCredentials> channelCredentials(ProcessResources resources) {
    TlsIdentity identity = TlsIdentity.of(this);
    return identity.refresh(resources).thenApply(_ -> identity.channelCredentials());
  }

  /**
   * Records the expiry time of the remote certificate, so that operators are warned in advance.
   *
   * @param connection the connection's gRPC attributes
   */
  public void recordPeerCertificate(Endpoint endpoint, Attributes connection) {
    X509Certificate presented = CertificateNames.presentedOn(connection);
    if (presented != null) {
      TlsIdentity.of(this).recordPeerCertificate(endpoint, presented);
    }
  }

  /** Returns warnings for the local and remote certificates that have expired or expire soon. */
  public List<String> expiryWarnings() {
    return TlsIdentity.of(this).expiryWarnings();
  }
}
