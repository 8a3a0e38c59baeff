// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.settings.ConfigSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The validated, immutable configuration of one replica.
 *
 * <p>In order of precedence, values come from explicit overrides, system properties ({@code
 * -Dquorate.raft.pre-vote=false}), environment variables ({@code
 * CONFIG_FORCE_quorate_raft_pre__vote=false}), the file, and the defaults.
 */
public final class QuorateConfig {
  private final NodeId node;
  private final GroupConfig group;
  private final ReplicaSettings replica;
  private final ConfigDocument document;
  private final List<Module> plugins;
  private final int snapshotIntervalFactorMax;

  QuorateConfig(
      NodeId node,
      GroupConfig group,
      ReplicaSettings replica,
      ConfigDocument document,
      List<Module> plugins,
      int snapshotIntervalFactorMax) {
    this.node = node;
    this.group = group;
    this.replica = replica;
    this.document = document;
    this.plugins = List.copyOf(plugins);
    this.snapshotIntervalFactorMax = snapshotIntervalFactorMax;
  }

  /**
   * Loads the configuration of one member from a file.
   *
   * @throws ConfigurationException if the configuration is invalid
   */
  public static QuorateConfig load(Path file, NodeId node) {
    return load(file, node, Map.of());
  }

  /**
   * Like {@link #load(Path, NodeId)}, with values that override all other sources.
   *
   * @param overrides values by key, with or without the {@code quorate.} prefix
   */
  public static QuorateConfig load(Path file, NodeId node, Map<String, String> overrides) {
    return reloadableReader(file, overrides).readNode(node);
  }

  /**
   * Loads the configuration of a replica that joins a running group. The replica waits until it is
   * added. After that, this method is equivalent to {@link #load(Path, NodeId, Map)}.
   *
   * @param file a configuration that lists existing members, which are used to find the group
   * @param address the advertised address, or empty to take it from the file
   */
  public static QuorateConfig joining(
      Path file, NodeId node, Optional<Endpoint> address, Map<String, String> overrides) {
    return reloadableReader(file, overrides).readJoiningNode(node, address.orElse(null));
  }

  private static ConfigReader reloadableReader(Path file, Map<String, String> overrides) {
    Map<String, String> kept = Map.copyOf(overrides);
    return new ConfigReader(() -> ConfigSource.read(file, kept));
  }

  /**
   * Like {@link #load(Path, NodeId)}, but parses a string. System properties and environment
   * variables do not override its values.
   */
  public static QuorateConfig parse(String hocon, NodeId node) {
    return parse(hocon, node, Map.of());
  }

  /**
   * Like {@link #parse(String, NodeId)}, with values that override the text.
   *
   * @param overrides values by key, with or without the {@code quorate.} prefix
   */
  public static QuorateConfig parse(String hocon, NodeId node, Map<String, String> overrides) {
    Map<String, String> kept = Map.copyOf(overrides);
    return new ConfigReader(() -> ConfigSource.fromText(hocon, kept)).readNode(node);
  }

  /** Returns an empty builder for configuring Quorate in code. */
  public static ConfigBuilder builder() {
    return new ConfigBuilder();
  }

  /**
   * Returns warnings about likely mistakes, such as a missing include or a setting outside the
   * {@code quorate} section. The replica logs them when it starts.
   */
  public List<String> warnings() {
    return replica.warnings();
  }

  /** Returns the id of this replica. */
  public NodeId node() {
    return node;
  }

  /** Returns the id of the group. */
  public GroupId group() {
    return group.group();
  }

  /**
   * Returns the name of the configured backend. After a backend switch, {@link
   * QuorateNode#backend()} may differ.
   */
  public String backend() {
    return group.backend();
  }

  /** Returns true if the replica only joins an existing group and never bootstraps one. */
  public boolean joins() {
    return replica.joins();
  }

  /**
   * Returns false if only {@code init} creates the group. See {@link QuorateStorage#initialize}.
   */
  public boolean bootstrapsAutomatically() {
    return replica.bootstrap() == Bootstrap.AUTO && !groupConfig().id().isKnown();
  }

  /**
   * Returns the configured members and their addresses. They are used to bootstrap the group and
   * later to find it. The current membership may differ.
   */
  public SortedMap<NodeId, Endpoint> members() {
    return group.members();
  }

  /** Returns the configuration for clients of this group. */
  public GroupConfig groupConfig() {
    return group;
  }

  /** Returns this replica's data directory, {@code <data-dir>/<group>/<node>}. */
  public Path dataDirectory() {
    return replica.dataDirectory();
  }

  /** Returns the limits on client sessions. */
  public SessionSettings sessions() {
    return replica.sessions();
  }

  /** Returns the snapshot settings. */
  public SnapshotSettings snapshot() {
    return replica.snapshot();
  }

  int snapshotIntervalFactorMax() {
    return snapshotIntervalFactorMax;
  }

  /** Returns the log maintenance settings. */
  public DiskSettings disk() {
    return replica.disk();
  }

  /** Returns the admission limits. */
  public LimitSettings limits() {
    return replica.limits();
  }

  /** Returns the settings used only by {@code quorate serve}. */
  public ServeSettings serve() {
    return replica.serve();
  }

  /** Returns the TLS settings, or empty for plaintext connections. */
  public Optional<TlsSettings> tls() {
    return group.tls();
  }

  /** Returns the hash of the settings that all members must share, which peers check on connect. */
  public String agreement() {
    return group.agreement();
  }

  /**
   * Like {@link #agreement()}, but excludes the member names, which may differ after a membership
   * change.
   */
  public String settingsAgreement() {
    return document.agreementBut("members");
  }

  /** Returns all effective settings, including defaults, as HOCON that can be loaded again. */
  public String effective() {
    return document.effective(ConfigSource.ROOT);
  }

  ReplicaSettings replica() {
    return replica;
  }

  /** Returns the settings that decide how the replica starts. */
  StartupConfig startup() {
    return new StartupConfig(
        group(),
        node,
        dataDirectory().toAbsolutePath().toString(),
        List.copyOf(members().keySet()),
        joins(),
        BackendSpecs.of(this),
        replica.bootstrap(),
        groupConfig().id(),
        members().values().stream().allMatch(Endpoint::isLoopback));
  }

  /** Returns the modules of the selected backend, transport and storage engine. */
  List<Module> plugins() {
    return plugins;
  }

  /** Returns the settings that were read. The caller must not modify them. */
  ConfigDocument document() {
    return document;
  }

  /** Returns a copy with another backend. See {@link BackendSpecs#overlay}. */
  QuorateConfig withBackend(String name, Module backend, ConfigDocument settings) {
    List<Module> modules = new ArrayList<>(plugins);
    modules.set(0, backend);
    return new QuorateConfig(
        node,
        new GroupConfig(
            group(),
            group.id(),
            name,
            members(),
            group.pinsAddresses(),
            tls(),
            settings.agreement(),
            group.transport()),
        replica,
        settings,
        modules,
        settings.config().hasPath("quorate.s3.snapshot-every-slots")
            ? 1
            : snapshotIntervalFactorMax);
  }
}
