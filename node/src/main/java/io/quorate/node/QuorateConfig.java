// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The checked configuration of one replica. Immutable.
 *
 * <p>Values come, the first that is there, from the given overrides, from system properties ({@code
 * -Dquorate.raft.pre-vote=false}), from the environment ({@code
 * CONFIG_FORCE_quorate_raft_pre__vote=false}), from the file, from the defaults.
 */
public final class QuorateConfig {
  private final NodeId node;
  private final GroupConfig group;
  private final boolean joins;
  private final String settings;
  private final Path dataDirectory;
  private final SessionSettings sessions;
  private final SnapshotSettings snapshot;
  private final DiskSettings disk;
  private final LimitSettings limits;
  private final String effective;
  private final List<Module> plugins;
  private final Optional<BackupSchedule> backup;
  private final ServeSettings serve;
  private final ApplyOptions stateMachine;

  QuorateConfig(
      NodeId node,
      GroupConfig group,
      boolean joins,
      String settings,
      Path dataDirectory,
      SessionSettings sessions,
      SnapshotSettings snapshot,
      DiskSettings disk,
      LimitSettings limits,
      String effective,
      List<Module> plugins,
      Optional<BackupSchedule> backup,
      ServeSettings serve,
      ApplyOptions stateMachine) {
    this.stateMachine = stateMachine;
    this.node = node;
    this.group = group;
    this.joins = joins;
    this.settings = settings;
    this.dataDirectory = dataDirectory;
    this.sessions = sessions;
    this.snapshot = snapshot;
    this.disk = disk;
    this.limits = limits;
    this.effective = effective;
    this.plugins = List.copyOf(plugins);
    this.backup = backup;
    this.serve = serve;
  }

  /**
   * Reads a configuration for one of the members of its group.
   *
   * @throws ConfigurationException with everything that is wrong with it
   */
  public static QuorateConfig load(Path file, NodeId node) {
    return load(file, node, Map.of());
  }

  /**
   * As {@link #load(Path, NodeId)}, with values that win over everything else.
   *
   * @param overrides by key, with or without the leading {@code quorate.}
   */
  public static QuorateConfig load(Path file, NodeId node, Map<String, String> overrides) {
    return following(file, overrides).node(node);
  }

  /**
   * Reads a configuration for a replica that is to join a group which runs already. It waits until
   * the group takes it in; once it has, this is as good as {@link #load(Path, NodeId, Map)}.
   *
   * @param file names members of the group, through which it is found
   * @param address where the new replica listens; empty: as the file says
   */
  public static QuorateConfig joining(
      Path file, NodeId node, Optional<Endpoint> address, Map<String, String> overrides) {
    return following(file, overrides).newcomer(node, address.orElse(null));
  }

  private static ConfigReader following(Path file, Map<String, String> overrides) {
    Map<String, String> kept = Map.copyOf(overrides);
    return new ConfigReader(() -> ConfigSource.read(file, kept));
  }

  /**
   * As {@link #load(Path, NodeId)}, from text instead of a file; without system properties and
   * environment.
   */
  public static QuorateConfig parse(String hocon, NodeId node) {
    return parse(hocon, node, Map.of());
  }

  /**
   * As {@link #parse(String, NodeId)}, with values that win over the text.
   *
   * @param overrides by key, with or without the leading {@code quorate.}
   */
  public static QuorateConfig parse(String hocon, NodeId node, Map<String, String> overrides) {
    return new ConfigReader(ConfigSource.text(hocon, overrides)).node(node);
  }

  /** Begins a configuration in the program, with the keys of a file and nothing set. */
  public static ConfigBuilder builder() {
    return new ConfigBuilder();
  }

  /** The replica that this configuration is for. */
  public NodeId node() {
    return node;
  }

  /** Name of the group. */
  public GroupId group() {
    return group.group();
  }

  /** Name of the consensus protocol. */
  public String backend() {
    return group.backend();
  }

  /** Whether the replica is to join a group, rather than to found one if there is none. */
  public boolean joins() {
    return joins;
  }

  /**
   * The members with their addresses, as the configuration has them: who founds the group, and
   * through whom it is found later. Who belongs to it by now, the group itself knows.
   */
  public SortedMap<NodeId, Endpoint> members() {
    return group.members();
  }

  /** What this replica's clients have to know. */
  public GroupConfig groupConfig() {
    return group;
  }

  /** This replica's own folder: {@code <data-dir>/<group>/<node>}. */
  public Path dataDirectory() {
    return dataDirectory;
  }

  /** Limits of client sessions. */
  public SessionSettings sessions() {
    return sessions;
  }

  /** When to take snapshots. */
  public SnapshotSettings snapshot() {
    return snapshot;
  }

  /** How to look after the log. */
  public DiskSettings disk() {
    return disk;
  }

  /** What is admitted. */
  public LimitSettings limits() {
    return limits;
  }

  /** Backups that the group takes by itself; empty: none. */
  public Optional<BackupSettings> backup() {
    return backup.map(BackupSchedule::settings);
  }

  Optional<BackupSchedule> backupSchedule() {
    return backup;
  }

  /** Returns the settings of {@code quorate.state-machine}. */
  ApplyOptions stateMachine() {
    return stateMachine;
  }

  /** What {@code quorate serve} does besides. */
  public ServeSettings serve() {
    return serve;
  }

  /** Files for TLS; empty: plain connections. */
  public Optional<TlsSettings> tls() {
    return group.tls();
  }

  /** Hash of the settings on which all members must agree; part of the handshake of peers. */
  public String agreement() {
    return group.agreement();
  }

  /** The same without the names of the members, which may differ once members have changed. */
  public String settingsAgreement() {
    return settings;
  }

  /** All settings in force, defaults included, as a configuration that can be read again. */
  public String effective() {
    return effective;
  }

  /** Modules of the chosen backend, transport and storage engine. */
  List<Module> plugins() {
    return plugins;
  }
}
