// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.guice;

import com.google.inject.Guice;
import com.google.inject.Module;
import com.typesafe.config.ConfigFactory;
import io.quorate.core.port.Backend;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.BackendPlugin;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Provides access to the backend plugins on the class path. It is used by benchmarks that run a
 * protocol without starting a full node.
 */
public final class BackendPlugins {
  private BackendPlugins() {}

  /** Returns the names of all backends in alphabetical order. */
  public static List<String> names() {
    return plugins().map(BackendPlugin::name).sorted().distinct().toList();
  }

  /**
   * Creates a backend. Nothing is started or connected.
   *
   * @param settings values by their full keys, such as {@code quorate.raft.pre-vote}
   * @throws ConfigurationException if there is no such backend, or if it rejects the settings
   */
  public static Backend create(String name, Map<String, String> settings) {
    BackendPlugin plugin =
        plugins()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> unknown(name));
    ConfigDocument document =
        new ConfigDocument(ConfigFactory.parseMap(settings, "the benchmark settings"));
    String section = "quorate." + name;
    Module module;
    try {
      module = plugin.configure(document.section(section));
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
    document.refuseUnknownKeys(section);
    if (!document.problems().isEmpty()) {
      throw new ConfigurationException(document.problems());
    }
    return Guice.createInjector(module).getInstance(Backend.class);
  }

  private static ConfigurationException unknown(String name) {
    return new ConfigurationException(
        "unknown backend '%s'. Use one of %s, or add its jar to QUORATE_CLASSPATH."
            .formatted(name, String.join(", ", names())));
  }

  private static Stream<BackendPlugin> plugins() {
    return ServiceLoader.load(BackendPlugin.class, BackendPlugins.class.getClassLoader()).stream()
        .map(ServiceLoader.Provider::get);
  }
}
