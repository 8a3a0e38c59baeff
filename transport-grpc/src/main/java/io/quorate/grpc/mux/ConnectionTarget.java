// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.quorate.grpc.BearerToken;
import io.quorate.grpc.TlsFiles;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The properties that must be equal for groups to share a connection.
 *
 * @param peer whether the connection is for replication or for client calls
 * @param credentialsHash identifies the contents of a client's credential files
 * @param messageBytesMax the maximum inbound message size
 */
public record ConnectionTarget(
    Endpoint endpoint,
    boolean peer,
    @Nullable TlsFiles tls,
    @Nullable BearerToken token,
    String credentialsHash,
    int messageBytesMax) {
  /** Returns the target of a replica's connection to a peer. */
  public static ConnectionTarget ofPeer(
      Endpoint endpoint, @Nullable TlsFiles tls, int messageBytesMax) {
    return new ConnectionTarget(endpoint, true, tls, null, "", messageBytesMax);
  }

  /**
   * Returns the target of a client's connection. Reads the credential files, so that a client that
   * starts after they were replaced does not inherit the identity of an older connection.
   */
  public static ConnectionTarget ofClient(
      Endpoint endpoint, @Nullable TlsFiles tls, @Nullable BearerToken token, int messageBytesMax) {
    String hash = token == null ? "" : hash(token.file());
    if (tls != null) {
      hash += hash(tls.trusted()) + (tls.hasCertificate() ? hash(tls.certificate()) : "");
    }
    return new ConnectionTarget(endpoint, false, tls, token, hash, messageBytesMax);
  }

  private static String hash(Path file) {
    // If the contents are unknown, the connection is not shared. Connecting reports any error.
    try {
      return Files.isRegularFile(file)
          ? BearerToken.hashes(Files.readString(file, StandardCharsets.ISO_8859_1)).getFirst()
          : UUID.randomUUID().toString();
    } catch (IOException e) {
      return UUID.randomUUID().toString();
    }
  }
}
