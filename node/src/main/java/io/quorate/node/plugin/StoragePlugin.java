// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;

/**
 * A plugin that provides a storage engine. Plugins are loaded with {@link java.util.ServiceLoader}.
 */
public interface StoragePlugin {

  /**
   * Returns the name that selects this plugin in {@code quorate.storage}. It is also the name of
   * the plugin's configuration section.
   */
  String name();

  /**
   * Reads the settings and returns a module that explicitly binds {@link StorageEngine}. The module
   * must not open anything. See {@link BackendPlugin#configure}.
   */
  Module configure(ConfigSection section);
}
