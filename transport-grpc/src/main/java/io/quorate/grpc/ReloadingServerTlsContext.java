// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.core.runtime.ProcessResources;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server TLS context that reloads its files. Each connection keeps the context that was current
 * when it opened. A reload replaces the whole context, including resumable sessions, because those
 * were authenticated by CAs that may no longer be trusted.
 */
public final class ReloadingServerTlsContext extends SslContext {
  private static final Logger log = LoggerFactory.getLogger(ReloadingServerTlsContext.class);

  private final TlsIdentity identity;
  private final ClientAuth clients;
  private volatile SslContext current;
  private KeyMaterial built;

  /**
   * Loads the TLS files.
   *
   * @throws IllegalArgumentException if the files are invalid; the message names the setting and
   *     the file
   */
  public ReloadingServerTlsContext(TlsFiles files) {
    identity = TlsIdentity.of(files);
    clients = files.clientCertificates() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
    built = identity.material();
    try {
      current = createContext(built);
    } catch (SSLException e) {
      throw new IllegalArgumentException("invalid TLS files: " + e.getMessage(), e);
    }
  }

  private SslContext createContext(KeyMaterial material) throws SSLException {
    // Only warn about missing key usages, because a replica without peers may not need to act as
    // both a TLS client and a TLS server.
    for (CertificateUsage usage : CertificateUsage.values()) {
      material.check(usage).ifPresent(problem -> log.warn("{}", problem));
    }
    return material.serverContext(clients);
  }

  /** Reloads the files if they have changed. May block briefly. */
  public synchronized void reload(ProcessResources resources) {
    identity.refresh(resources).join();
    KeyMaterial newest = identity.material();
    if (!newest.equals(built)) {
      built = newest;
      try {
        current = createContext(newest);
      } catch (SSLException | IllegalArgumentException e) {
        log.warn("the server cannot use the renewed TLS files: {}", e.getMessage());
      }
    }
  }

  /** Returns a warning if the certificate has expired or expires soon. */
  public Optional<String> expiryWarning() {
    return identity.expiryWarning();
  }

  /** Returns a warning for each trusted CA that has expired. */
  public List<String> authorityWarnings() {
    return identity.authorityWarnings();
  }

  /** Returns an error message if clients would reject the current certificate. */
  public Optional<String> certificateError() {
    return identity.certificateError(CertificateUsage.SERVER);
  }

  /** Returns the status counters that describe the certificate's validity period. */
  public Map<String, Long> counters() {
    CertificateExpiry expiry = identity.material().expiry();
    return Map.of(
        "certificate_remaining_ms", Duration.between(Instant.now(), expiry.end()).toMillis(),
        "certificate_lifetime_ms", expiry.lifetime().toMillis());
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return current.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // Netty still calls this deprecated method.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current.newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return current.newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current.sessionContext();
  }
}
