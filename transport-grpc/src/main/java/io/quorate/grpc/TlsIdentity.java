// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last valid contents of a set of {@link TlsFiles}. Renewal tools rewrite the files one at a
 * time or swap a symbolic link, so a reader may see a partial file or a key that does not match the
 * certificate. In that case the previous contents stay in use, and one warning is logged.
 *
 * <p>gRPC's {@code AdvancedTlsX509KeyManager} is not suitable. It reloads only if both the key and
 * the certificate have changed, although a renewal may keep the key, and it accepts a mismatched
 * key.
 *
 * <p>There is one instance per set of files for the life of the process, so that many replicas do
 * not duplicate reads and warnings.
 */
final class TlsIdentity {
  private static final Logger log = LoggerFactory.getLogger(TlsIdentity.class);
  private static final Map<TlsFiles, TlsIdentity> ALL = new ConcurrentHashMap<>();

  /**
   * Timeout for a reload. A hung disk must not prevent connecting with the current certificates.
   */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(1);

  private static final int FILE_MEBIBYTES_MAX = 4;

  private static final ProcessResource<ExecutorService> THREADS =
      ProcessResource.cached("quorate-tls-files");

  /** The bytes of the files. The first two are empty for a client without a certificate. */
  private record Contents(ByteString certificate, ByteString key, ByteString trusted) {}

  /** Valid contents. Parsing them and building the credentials costs far more than reading. */
  private record Loaded(Contents contents, KeyMaterial material, ChannelCredentials credentials) {}

  private final TlsFiles files;
  private final Map<Endpoint, CertificateExpiry> peerExpiries = new ConcurrentHashMap<>();
  private final Map<String, Integer> warned = new ConcurrentHashMap<>();
  private final Set<String> warnedAuthorities = ConcurrentHashMap.newKeySet();
  private volatile Loaded loaded;
  private @Nullable CompletableFuture<Void> reloading; // Guarded by this.
  private @Nullable String lastError; // Confined to the reload in progress.

  private TlsIdentity(TlsFiles files) {
    this.files = files;
    loaded = load(read());
    warnAboutFiles();
  }

  /**
   * Returns the instance for the given files, loading them on first use.
   *
   * @throws IllegalArgumentException if the files are invalid; the message names the setting and
   *     the file
   */
  static TlsIdentity of(TlsFiles files) {
    return ALL.computeIfAbsent(files, TlsIdentity::new);
  }

  KeyMaterial material() {
    return loaded.material;
  }

  ChannelCredentials channelCredentials() {
    return loaded.credentials;
  }

  /**
   * Logs any expiry warning that is due, and reloads the files unless that is already in progress.
   * The future completes when the reload has ended or timed out.
   */
  synchronized CompletableFuture<Void> refresh(ProcessResources resources) {
    warnAboutFiles();
    if (reloading == null) {
      var ended = new CompletableFuture<Void>();
      Future<?> timeout =
          SharedTimer.of(resources).schedule(RELOAD_TIMEOUT.toNanos(), () -> ended.complete(null));
      resources.get(THREADS).execute(() -> reload(ended, timeout));
      reloading = ended;
    }
    return reloading;
  }

  private void reload(CompletableFuture<Void> ended, Future<?> timeout) {
    try {
      Contents found = read();
      if (!found.equals(loaded.contents)) {
        loaded = load(found);
        log.info(
            "reloaded the TLS files for new connections: {}",
            material().expiry().message(Instant.now()));
        warnAboutFiles();
      }
      lastError = null;
    } catch (IllegalArgumentException e) {
      String text = String.valueOf(e.getMessage());
      if (!text.equals(lastError)) {
        lastError = text;
        log.warn("cannot reload the TLS files; keeping the previous ones: {}", text);
      }
    } finally {
      synchronized (this) {
        reloading = null;
      }
      timeout.cancel(false);
      ended.complete(null);
    }
  }

  /**
   * Describes a certificate problem that may have caused a connection failure, or returns null.
   *
   * @param failure the cause of the connection failure
   */
  static @Nullable String diagnose(TlsFiles files, @Nullable Throwable failure, Endpoint endpoint) {
    Optional<CertificateExpiry> theirs = CertificateExpiry.fromFailure(failure, endpoint);
    if (theirs.isPresent()) {
      return theirs.get().message(Instant.now());
    }
    TlsIdentity own = ALL.get(files); // Null if the files have never been loaded successfully.
    return own == null ? null : own.certificateError(CertificateUsage.CLIENT).orElse(null);
  }

  /** Records the expiry time of a remote certificate. */
  void recordPeerCertificate(Endpoint endpoint, X509Certificate certificate) {
    CertificateExpiry expiry = CertificateExpiry.of("the certificate of " + endpoint, certificate);
    peerExpiries.put(endpoint, expiry);
    warn(expiry);
  }

  /** Returns a warning if the local certificate has expired or expires soon. */
  Optional<String> expiryWarning() {
    return material().expiry().warning(Instant.now());
  }

  /**
   * Returns an error message if the local certificate has expired or its key usage does not permit
   * the given TLS role.
   */
  Optional<String> certificateError(CertificateUsage usage) {
    KeyMaterial current = material();
    return current.expiry().isExpired(Instant.now())
        ? Optional.of(current.expiry().message(Instant.now()))
        : current.check(usage);
  }

  /** Returns the expiry warnings for the local certificate and all recorded remote ones. */
  List<String> expiryWarnings() {
    List<String> notices = new ArrayList<>();
    expiryWarning().ifPresent(notices::add);
    notices.addAll(authorityWarnings());
    peerExpiries.values().forEach(other -> other.warning(Instant.now()).ifPresent(notices::add));
    return notices;
  }

  /** Returns a warning for each trusted CA that has expired. */
  List<String> authorityWarnings() {
    return material().expiredAuthorityWarnings(files.trusted(), Instant.now());
  }

  private void warnAboutFiles() {
    warn(material().expiry());
    for (String warning : authorityWarnings()) {
      if (warnedAuthorities.add(warning)) {
        log.warn("{}", warning);
      }
    }
  }

  /** Logs a certificate expiry warning, at most once for each warning threshold. */
  private void warn(CertificateExpiry expiry) {
    int due = expiry.warningsDue(Instant.now());
    Integer before = warned.put(expiry.subject(), due);
    if (due > (before == null ? 0 : before)) {
      log.warn("{}", expiry.message(Instant.now()));
    }
  }

  private Contents read() {
    return new Contents(
        files.hasCertificate()
            ? readFile("tls.certificate", files.certificate())
            : ByteString.EMPTY,
        files.hasCertificate() ? readFile("tls.key", files.key()) : ByteString.EMPTY,
        readFile("tls.authority", files.trusted()));
  }

  private Loaded load(Contents contents) {
    KeyMaterial material =
        files.hasCertificate()
            ? parseAll(
                contents.certificate.toByteArray(),
                contents.key.toByteArray(),
                contents.trusted.toByteArray())
            : parseTrusted(contents.trusted.toByteArray());
    return new Loaded(contents, material, material.channelCredentials());
  }

  private KeyMaterial parseTrusted(byte[] trusted) {
    X509Certificate[] authorities =
        parse("tls.authority", files.trusted(), () -> PemParser.parseCertificates(trusted));
    // Unlike a chain, a set of CAs is usable until the last of them expires.
    X509Certificate last =
        Collections.max(List.of(authorities), Comparator.comparing(X509Certificate::getNotAfter));
    CertificateExpiry expiry = CertificateExpiry.of("the CA certificate " + files.trusted(), last);
    return new KeyMaterial(List.of(), null, List.of(authorities), expiry);
  }

  private KeyMaterial parseAll(byte[] certificate, byte[] key, byte[] trusted) {
    X509Certificate[] chain =
        parse(
            "tls.certificate", files.certificate(), () -> PemParser.parseCertificates(certificate));
    PrivateKey secret =
        parse("tls.key", files.key(), () -> PrivateKeyReader.parse(key, chain[0].getPublicKey()));
    X509Certificate[] authorities =
        parse("tls.authority", files.trusted(), () -> PemParser.parseCertificates(trusted));
    if (!PrivateKeyReader.matches(secret, chain[0].getPublicKey())) {
      throw new IllegalArgumentException(
          "tls.key: "
              + files.key().toAbsolutePath()
              + " does not match the certificate in "
              + files.certificate()
              + ". Use the key for which the certificate was issued");
    }
    return new KeyMaterial(
        List.of(chain),
        secret,
        List.of(authorities),
        CertificateExpiry.of("the certificate " + files.certificate(), chain));
  }

  private static ByteString readFile(String setting, Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(FILE_MEBIBYTES_MAX << 20);
      if (in.read() >= 0) {
        throw new IllegalArgumentException(
            "%s: %s is too large (limit: %s MiB). Check that it is the right file"
                .formatted(setting, file.toAbsolutePath(), FILE_MEBIBYTES_MAX));
      }
      return ByteString.copyFrom(content);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          setting
              + ": cannot read "
              + file.toAbsolutePath()
              + " ("
              + e
              + "). Specify a readable PEM file",
          e);
    }
  }

  private static <T> T parse(String setting, Path file, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          setting + ": the file " + file.toAbsolutePath() + " " + e.getMessage(), e);
    }
  }
}
