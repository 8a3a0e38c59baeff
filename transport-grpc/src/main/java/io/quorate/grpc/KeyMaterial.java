// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The parsed contents of a set of {@link TlsFiles}.
 *
 * @param chain the certificate chain, leaf first; empty for a client without a certificate
 * @param key the leaf's private key, or null if the chain is empty
 */
record KeyMaterial(
    List<X509Certificate> chain,
    @Nullable PrivateKey key,
    List<X509Certificate> trusted,
    CertificateExpiry expiry) {

  ChannelCredentials channelCredentials() {
    SslContextBuilder builder = SslContextBuilder.forClient().trustManager(trusted);
    try {
      if (key != null) {
        builder
            .keyManager(key, chain)
            .trustManager(new ServerTrustManager(chain.getFirst(), trusted));
      }
      // Many connections share this context, and a resumed session skips the checks of both
      // certificates. The JDK's provider cannot disable resumption, so its sessions expire at once.
      SslContext context = build(builder.sessionTimeout(1));
      if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
        sessions.setSessionCacheEnabled(false);
      }
      return NettySslContextChannelCredentials.create(context);
    } catch (SSLException e) {
      throw new IllegalArgumentException("invalid TLS files: " + e.getMessage(), e);
    }
  }

  SslContext serverContext(ClientAuth clients) throws SSLException {
    return build(SslContextBuilder.forServer(key, chain).trustManager(trusted).clientAuth(clients));
  }

  private SslContext build(SslContextBuilder builder) throws SSLException {
    // Use the JDK's TLS provider for EdDSA certificates. By default gRPC uses BoringSSL, which does
    // not support EdDSA handshakes.
    boolean usesEdDsa =
        Stream.concat(chain.stream(), trusted.stream())
            .anyMatch(certificate -> certificate.getPublicKey() instanceof EdECKey);
    return usesEdDsa || HeapAllocator.isNeeded()
        ? GrpcSslContexts.configure(builder, SslProvider.JDK).build()
        : GrpcSslContexts.configure(builder).build();
  }

  /** Returns an error message if the remote side would reject the certificate in this role. */
  Optional<String> check(CertificateUsage usage) {
    // Skip the check if the certificate itself is in the trust store, because the JDK then ignores
    // its key usage.
    return chain.isEmpty() || trusted.contains(chain.getFirst())
        ? Optional.empty()
        : usage.check(expiry.subject(), chain.getFirst());
  }

  /**
   * Returns a warning for each expired CA that {@link #expiry} does not already report. The JDK
   * ignores the validity period of a trusted certificate. Enforcing it here would disconnect a
   * working group.
   */
  List<String> expiredAuthorityWarnings(Path file, Instant now) {
    if (chain.isEmpty() && expiry.isExpired(now)) {
      return List.of();
    }
    return trusted.stream()
        .filter(ca -> !chain.contains(ca) && ca.getNotAfter().toInstant().isBefore(now))
        .map(ca ->
            "the CA "
                + ca.getSubjectX500Principal()
                + " in "
                + file
                + " expired at "
                + ca.getNotAfter().toInstant()
                + ", but is still trusted. Replace any certificates that it signed,"
                + " then remove it from the file")
        .toList();
  }

  /** Returns a description of the certificate, without the private key. */
  @Override
  public String toString() {
    return expiry.subject();
  }
}
