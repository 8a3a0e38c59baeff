// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Metadata;
import io.quorate.core.log.Checksums;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's bearer token. The file is read for each new connection, so the token can be rotated in
 * place.
 *
 * @param file a file that contains only the token
 * @param plainText whether the token may be sent to other machines without TLS
 */
public record BearerToken(Path file, boolean plainText) {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String SCHEME = "Bearer ";
  private static final int LENGTH_MAX = 4_096;

  /** Thrown if a token cannot be sent. The message gives the setting and the fix. */
  static final class TokenException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TokenException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Validates the token file.
   *
   * @throws IllegalArgumentException if it is invalid; the message names the setting and the file
   */
  public void verify() {
    var _ = read();
  }

  /**
   * Reads the token and returns the headers for a connection to the given address.
   *
   * @throws IllegalArgumentException if the file is invalid, or the token would be exposed on the
   *     network
   */
  Metadata headers(Endpoint to, boolean tls) {
    if (!tls && !plainText && !to.isLoopback()) {
      throw new TokenException("quorate.grpc.token-file " + plaintextError(to), null);
    }
    Metadata headers = new Metadata();
    headers.put(HEADER, SCHEME + read());
    return headers;
  }

  /** Returns the error text for a setting that would send tokens in plaintext. */
  public static String plaintextError(Endpoint to) {
    return "would send tokens to "
        + to
        + " in plain text. Configure quorate.tls, or set 'quorate.grpc.plain-tokens ="
        + " true' on a trusted network";
  }

  private String read() {
    String token;
    try {
      token = TextFiles.read(file, new DataSize(LENGTH_MAX)).strip();
    } catch (ConfigurationException e) {
      // Discard the exception, because its message may contain part of the token. The check below
      // reports the error instead.
      token = "";
    } catch (IOException e) {
      throw new TokenException(
          "quorate.grpc.token-file: cannot read " + file.toAbsolutePath() + ": " + e, e);
    }
    if (token.isEmpty() || !token.chars().allMatch(letter -> letter > ' ' && letter < 127)) {
      throw new TokenException(
          "quorate.grpc.token-file: "
              + file.toAbsolutePath()
              + " must contain a single token of at most "
              + LENGTH_MAX
              + " printable ASCII characters without spaces",
          null);
    }
    return token;
  }

  /** Returns the bearer token in the headers, or null if there is none. */
  public static @Nullable String fromHeaders(Metadata headers) {
    String sent = headers.get(HEADER);
    return sent != null && sent.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? sent.substring(SCHEME.length()).strip()
        : null;
  }

  /**
   * Returns three SHA-256 hashes: of the token, of the token plus LF, and of the token plus CRLF.
   * The last two allow users to configure the hash of a token file that ends with a newline.
   */
  public static List<String> hashes(String token) {
    return List.of(hash(token), hash(token + "\n"), hash(token + "\r\n"));
  }

  private static String hash(String text) {
    return HexFormat.of()
        .formatHex(Checksums.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
  }
}
