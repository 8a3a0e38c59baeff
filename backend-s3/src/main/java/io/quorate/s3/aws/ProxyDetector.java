// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import java.net.URI;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.nio.netty.ProxyConfiguration;

/**
 * Detects a proxy configured by {@code HTTPS_PROXY}, {@code HTTP_PROXY} or system properties, using
 * the same rules as the HTTP client. Error messages name the proxy because it is easily overlooked
 * and its responses appear to come from the store.
 */
final class ProxyDetector {
  private ProxyDetector() {}

  /** Returns a message suffix that names the proxy, or an empty string if none applies. */
  static String describe(@Nullable URI endpoint) {
    ProxyConfiguration proxy = ProxyConfiguration.builder().build();
    String host = endpoint == null ? null : endpoint.getHost();
    if (proxy.host() == null
        || host != null && proxy.nonProxyHosts().stream().anyMatch(host::matches)) {
      return "";
    }
    return " (via proxy %s:%s from the environment; set NO_PROXY to connect directly)"
        .formatted(proxy.host(), proxy.port());
  }
}
