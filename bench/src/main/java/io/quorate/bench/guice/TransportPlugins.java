// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.guice;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.TransportPlugin;
import java.util.Collection;
import java.util.List;
import java.util.ServiceLoader;

/** Provides access to the transport plugins on the class path. */
public final class TransportPlugins {
  /** The setting that selects a transport. */
  public static final String KEY = "quorate.transport";

  public static final String DEFAULT = "grpc";

  private TransportPlugins() {}

  /** Returns the names of all transports in alphabetical order. */
  public static List<String> names() {
    return ServiceLoader.load(TransportPlugin.class, TransportPlugins.class.getClassLoader())
        .stream()
        .map(provider -> provider.get().name())
        .sorted()
        .distinct()
        .toList();
  }

  /**
   * Rejects a system property or environment variable that selects a transport which is not
   * measured. These override a configuration file, but the groups of a benchmark have none.
   *
   * @param fix a sentence that explains how this command selects a transport
   * @throws ConfigurationException if the selection would be ignored
   */
  public static void requireMeasured(Collection<String> measured, String fix) {
    Config environment = ConfigFactory.systemEnvironmentOverrides();
    String selected =
        System.getProperty(KEY, environment.hasPath(KEY) ? environment.getString(KEY) : null);
    if (selected != null && !measured.contains(selected)) {
      throw new ConfigurationException(
          "%s=%s from the system properties or the environment does not apply to benchmarks. %s"
              .formatted(KEY, selected, fix));
    }
  }
}
