// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.TlsSettings;
import org.jspecify.annotations.Nullable;

/** A transport on the class path; found with {@link java.util.ServiceLoader}. */
public interface TransportPlugin {

  /**
   * Returns the value of {@code quorate.transport} for this plugin, which also names its section.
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
