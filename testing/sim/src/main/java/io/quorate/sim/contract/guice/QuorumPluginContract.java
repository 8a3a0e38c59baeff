// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract.guice;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import io.quorate.core.port.Backend;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests of the plugin and the settings of Raft, VSR or Paxos, whose configuration is a C. */
public abstract class QuorumPluginContract<C> {
  private final String name;
  private final Function<ConfigSection, C> reader;
  private final C defaults;
  private final String longerTimeout;

  /** {@code longerTimeout} is a line of configuration that raises the failure timeout. */
  protected QuorumPluginContract(
      String name, Function<ConfigSection, C> reader, C defaults, String longerTimeout) {
    this.name = name;
    this.reader = reader;
    this.defaults = defaults;
    this.longerTimeout = longerTimeout;
  }

  /** Reads the backend's section, all of whose keys must be known and valid. */
  protected final C read(String text) {
    ConfigDocument document = document(text);
    C config = reader.apply(document.section("quorate." + name));
    document.refuseUnknownKeys("quorate");
    assertThat(document.problems()).isEmpty();
    return config;
  }

  /** Returns the settings that all replicas must share. */
  protected final String agreement(String text) {
    ConfigDocument document = document(text);
    var _ = reader.apply(document.section("quorate." + name));
    assertThat(document.problems()).isEmpty();
    return document.agreement();
  }

  private ConfigDocument document(String text) {
    return ConfigDocument.parse("quorate." + name + " {" + text + "}");
  }

  @Test
  final void emptySectionUsesDefaults() {
    assertThat(read("")).isEqualTo(defaults);
  }

  @Test
  final void timeoutsMustMatchOnlyWithLeaseReads() {
    String leases = agreement("lease-reads = true");
    assertThat(leases).isNotEqualTo(agreement(""));
    for (String setting : new String[] {longerTimeout, "clock-drift-max-permille = 20"}) {
      assertThat(agreement(setting)).isEqualTo(agreement(""));
      assertThat(agreement("lease-reads = true, " + setting)).isNotEqualTo(leases);
    }
  }

  @Test
  final void thePluginOnTheClassPathBindsTheBackend() {
    assertThat(ServiceLoader.load(BackendPlugin.class))
        .filteredOn(plugin -> plugin.name().equals(name))
        .map(plugin -> plugin.configure(document("").section("quorate." + name)))
        .map(module -> Guice.createInjector(module).getInstance(Backend.class).name())
        .containsExactly(name);
  }
}
