// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;

/**
 * A plugin that provides a consensus protocol. Plugins are loaded with {@link
 * java.util.ServiceLoader}.
 */
public interface BackendPlugin {

  /**
   * Returns the name that selects this plugin in {@code quorate.backend}. It is also the name of
   * the plugin's configuration section.
   */
  String name();

  /**
   * Reads the settings and returns the backend's Guice module. The module must explicitly bind
   * {@link io.quorate.core.port.Backend}, {@link ObjectStorage} if the backend needs it, and {@link
   * SharedLog} if the log can be inspected there. It must not start anything.
   *
   * @param section {@code quorate.<name>}, which may be empty. It records invalid values and
   *     returns their defaults, so that one pass finds all errors. Read settings that all members
   *     must share through {@link ConfigSection#clusterWide()}
   * @throws IllegalArgumentException if settings conflict, typically from a record's constructor;
   *     the message is one sentence that names the key
   */
  Module configure(ConfigSection section);

  /** Returns true if replicas discover each other, so that each needs only its own address. */
  default boolean findsMembers() {
    return false;
  }
}
