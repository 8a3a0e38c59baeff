// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.nio.file.Path;

/**
 * Files for mutual TLS between replicas, and between clients and replicas.
 *
 * @param certificate PEM file with this node's certificate chain; an empty path for a client that
 *     has none
 * @param key PEM file with its unencrypted private key; an empty path without a certificate
 * @param authority PEM file with the certificates that peers and clients must be signed by
 */
public record TlsSettings(Path certificate, Path key, Path authority) {
  private static final Path NONE = Path.of("");

  /** Returns settings for a client that verifies servers but has no certificate of its own. */
  public static TlsSettings ofClient(Path authority) {
    return new TlsSettings(NONE, NONE, authority);
  }
}
