// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ConfigSectionTest {
  @Test
  void reloadsSection() {
    AtomicReference<String> file = new AtomicReference<>("a { b.size = 1, c.other = 1 }");
    ConfigDocument document =
        new ConfigDocument(
            ConfigFactory.parseString(file.get()), () -> ConfigFactory.parseString(file.get()));
    ConfigSection section = document.section("a.c").beside("b").orElseThrow();
    Supplier<Integer> size = section.again(now -> now.number("size", 0, 0, 9));
    assertThat(size.get()).isEqualTo(1);

    file.set("a { b.size = 2, c.other = wrong }");
    assertThat(size.get()).as("errors in other sections are ignored").isEqualTo(2);
    file.set("a { b.size = 10 }");
    assertThatThrownBy(size::get)
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith("a.b.size (line 1) must be a whole number");
    file.set("a { b { size = 1, sise = 1 } }");
    assertThatThrownBy(size::get).hasMessageContaining("a.b.sise (line 1) is not a known key");
    file.set("a.c.other = 1");
    assertThatThrownBy(size::get).hasMessage("a.b was removed from the configuration");
    assertThat(document.section("a.c").beside("d")).isEmpty();
  }
}
