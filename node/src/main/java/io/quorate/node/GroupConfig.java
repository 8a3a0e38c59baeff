// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.settings.ConfigSource;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The immutable client-side configuration of a group: its members and how to connect to them.
 *
 * @param id the value of {@code group-id}, which is unknown if that is not set
 * @param pinsAddresses whether remote clients reach the members only at the given addresses
 * @param agreement the hash of the settings on which all members must agree
 * @param transport the module that binds {@link io.quorate.node.plugin.Network}
 */
public record GroupConfig(
    GroupId group,
    GroupIdentity id,
    String backend,
    SortedMap<NodeId, Endpoint> members,
    boolean pinsAddresses,
    Optional<TlsSettings> tls,
    String agreement,
    Module transport) {

  /** Makes an immutable copy of the members. */
  public GroupConfig {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /**
   * Loads the client settings from a configuration file. Other settings are also validated if their
   * plugin is on the class path. A client needs a transport plugin, but no backend or storage
   * plugin. Without the backend, {@link #agreement} differs from the members' value.
   *
   * @throws ConfigurationException if the configuration is invalid
   */
  public static GroupConfig load(Path file, Map<String, String> overrides) {
    return load(file, overrides, ConfigReader::logWarning);
  }

  /** Like {@link #load(Path, Map)}, but passes warnings to a callback instead of logging them. */
  public static GroupConfig load(
      Path file, Map<String, String> overrides, Consumer<String> warnings) {
    Map<String, String> kept = Map.copyOf(overrides);
    return ConfigReader.readGroup(() -> ConfigSource.read(file, kept), warnings);
  }
}
