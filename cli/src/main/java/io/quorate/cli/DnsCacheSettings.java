// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import java.security.Security;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configures the JVM's DNS cache. By default it keeps addresses for 30 seconds and failures for 10,
 * which delays reconnecting to a replica that has moved.
 */
final class DnsCacheSettings {
  private DnsCacheSettings() {}

  /** Lowers the JVM's DNS cache TTLs unless the user set them. Call before the first lookup. */
  static void shortenTtls() {
    replaceDefault("ttl", null, "5");
    replaceDefault("negative.ttl", "10", "1");
  }

  private static void replaceDefault(String name, @Nullable String jdkDefault, String seconds) {
    String property = "networkaddress.cache." + name;
    if (Objects.equals(Security.getProperty(property), jdkDefault)) {
      Security.setProperty(property, System.getProperty("sun.net.inetaddr." + name, seconds));
    }
  }
}
