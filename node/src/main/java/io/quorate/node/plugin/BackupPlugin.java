// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.config.ConfigSection;

/** Provides backup storage other than directories. Loaded with {@link java.util.ServiceLoader}. */
public interface BackupPlugin {

  /** A configured backup location. */
  @FunctionalInterface
  interface Place {
    /**
     * Opens the store. The caller must close it.
     *
     * @throws StartException if the location cannot be used
     */
    BackupStore open(ProcessResources resources);
  }

  /** Returns the address scheme that this plugin handles, without {@code ://}. */
  String scheme();

  /**
   * Reads the settings for a location without opening it.
   *
   * @param address the part after {@code ://}, without a trailing slash
   * @param section {@code quorate.backup.<scheme>} if present, otherwise {@code quorate.<scheme>};
   *     it records invalid values
   * @throws IllegalArgumentException if the address is invalid; the message is one sentence
   */
  Place configure(String address, ConfigSection section);
}
