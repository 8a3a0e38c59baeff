// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Security;
import org.junit.jupiter.api.Test;

final class DnsCacheSettingsTest {
  @Test
  void replacesJdkDefaultsButKeepsTheUsersValues() {
    DnsCacheSettings.shortenTtls();
    assertThat(Security.getProperty("networkaddress.cache.ttl")).isEqualTo("5");
    assertThat(Security.getProperty("networkaddress.cache.negative.ttl")).isEqualTo("1");

    Security.setProperty("networkaddress.cache.ttl", "30");
    DnsCacheSettings.shortenTtls();
    assertThat(Security.getProperty("networkaddress.cache.ttl")).isEqualTo("30");
  }
}
