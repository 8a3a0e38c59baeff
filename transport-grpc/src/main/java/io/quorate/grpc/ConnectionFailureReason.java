// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.quorate.node.config.Endpoint;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The reason for a connection failure, with a suggested fix where one is known.
 *
 * @param text a short message that includes the address
 */
public record ConnectionFailureReason(Kind kind, String text) {

  /** The category of a connection failure. */
  public enum Kind {
    /** The address does not respond, possibly only temporarily. */
    UNREACHABLE,
    /** The server at the address is not a Quorate replica. */
    NOT_QUORATE,
    /** Only one side uses TLS, or a certificate was rejected. */
    TLS,
    /** The remote node belongs to a different group. */
    OTHER_GROUP,
    /** The remote node uses a different protocol version. */
    OTHER_VERSION,
    /** The remote node is not the expected one. */
    OTHER_NODE,
    /** The members' configurations do not match. */
    OTHER_CONFIGURATION,
    /** One of the two replicas has lost state since they were last connected, and must recover. */
    STATE_LOST,
    /** The remote replica is starting, shutting down or switching its backend. */
    NOT_READY,
    /** The client is not authorized for the operation. */
    NOT_ALLOWED
  }

  /** Returns true if the problem needs operator action, such as a configuration change. */
  public boolean isPersistent() {
    return kind != Kind.UNREACHABLE && kind != Kind.NOT_READY;
  }

  /**
   * Classifies the status of a connection that closed before its handshake completed.
   *
   * @param tls the local TLS files, or null for plaintext
   */
  public static ConnectionFailureReason of(
      Endpoint endpoint, Status status, @Nullable TlsFiles tls) {
    Throwable cause = status.getCause();
    if (cause instanceof BearerToken.TokenException unsent) {
      return new ConnectionFailureReason(
          Kind.TLS, "cannot connect to " + endpoint + ": " + unsent.getMessage());
    }
    String details = details(status);
    boolean answered =
        !hasCause(cause, ConnectException.class) && !hasCause(cause, UnknownHostException.class);
    if (tls != null && answered) {
      // Check the certificates locally, because the remote side rarely reports why it rejected one.
      String diagnosis = TlsIdentity.diagnose(tls, cause, endpoint);
      if (diagnosis != null) {
        return new ConnectionFailureReason(
            Kind.TLS, "cannot connect to " + endpoint + ": " + diagnosis);
      }
    }
    if (tls != null && !tls.hasCertificate() && details.contains("certificate_required")) {
      return new ConnectionFailureReason(
          Kind.TLS,
          endpoint
              + " requires a client certificate. Set quorate.tls.certificate and quorate.tls.key."
              + " To use a token instead, set 'grpc.client-certificates = false' on the replicas");
    }
    if (hasCause(cause, SSLException.class) || details.contains("ssl") || details.contains("tls")) {
      return new ConnectionFailureReason(
          Kind.TLS,
          "the TLS connection to "
              + endpoint
              + " failed: "
              + reason(status)
              + ". Check that TLS is enabled on both sides. The certificate must match the host"
              + " name and be signed by a trusted CA");
    }
    if (hasCause(cause, UnknownHostException.class) || details.contains("unable to resolve host")) {
      return new ConnectionFailureReason(
          Kind.UNREACHABLE, "cannot resolve " + endpoint + ": unknown host");
    }
    if (hasCause(cause, ConnectException.class)) {
      return new ConnectionFailureReason(Kind.UNREACHABLE, "no server is listening on " + endpoint);
    }
    boolean notQuorate =
        status.getCode() == Status.Code.UNIMPLEMENTED
            || details.contains("http2 exception")
            || details.contains("content-type")
            || details.contains("http status code")
            || details.contains("not settings");
    if (notQuorate) {
      return new ConnectionFailureReason(
          Kind.NOT_QUORATE,
          "the server at "
              + endpoint
              + " is not a Quorate replica ("
              + reason(status)
              + "). Check the host and port, and that both sides run the same release");
    }
    // A TLS server closes a plaintext connection without a reason, but so does one that is
    // stopping.
    String hint =
        tls == null && (details.contains("network closed") || details.contains("connection reset"))
            ? ". If that replica uses TLS, configure quorate.tls here too"
            : "";
    return new ConnectionFailureReason(
        Kind.UNREACHABLE, "no connection to " + endpoint + ": " + reason(status) + hint);
  }

  private static String reason(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().toString());
    if (status.getDescription() != null) {
      text.append(", ").append(firstLine(status.getDescription()));
    }
    Throwable cause = status.getCause();
    if (cause != null) {
      // OpenSSL reports only a general problem, whose cause is the rejection of the certificate.
      cause =
          Throwables.getCausalChain(cause).stream()
              .filter(CertificateException.class::isInstance)
              .findFirst()
              .orElse(cause);
    }
    if (cause != null
        && cause.getMessage() != null
        && !cause.getMessage().equals(status.getDescription())) {
      text.append(", ").append(firstLine(cause.getMessage()));
    }
    return text.toString();
  }

  private static String firstLine(String text) {
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }

  private static String details(Status status) {
    StringBuilder text = new StringBuilder();
    if (status.getDescription() != null) {
      text.append(status.getDescription());
    }
    for (Throwable t = status.getCause(); t != null; t = t.getCause()) {
      text.append(' ').append(t.getMessage());
    }
    return text.toString().toLowerCase(Locale.ROOT);
  }

  private static boolean hasCause(@Nullable Throwable thrown, Class<? extends Throwable> type) {
    return thrown != null && Throwables.getCausalChain(thrown).stream().anyMatch(type::isInstance);
  }
}
