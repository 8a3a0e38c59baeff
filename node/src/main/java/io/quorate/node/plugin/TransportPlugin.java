// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that provides a network transport. Plugins are loaded with {@link
 * java.util.ServiceLoader}.
 */
public interface TransportPlugin {

  /**
   * Returns the name that selects this plugin in {@code quorate.transport}. It is also the name of
   * the plugin's configuration section.
   */
  String name();

  /**
   * Reads the settings and returns a module that explicitly binds {@link Network}. The module must
   * not open anything. See {@link BackendPlugin#configure}.
   *
   * @param tls the TLS settings, or null for plaintext connections
   */
  Module configure(ConfigSection section, @Nullable TlsSettings tls);
}
