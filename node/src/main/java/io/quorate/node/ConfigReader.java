// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import com.google.inject.util.Modules;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.snapshot.SnapshotInterval;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import io.quorate.node.plugin.TransportPlugin;
import io.quorate.node.recovery.BackupStoreResolver;
import io.quorate.node.settings.ConfigSource;
import io.quorate.node.settings.EventsConfigSection;
import io.quorate.node.settings.LeaderConfigSection;
import io.quorate.node.settings.StateMachineConfigSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Reads a configuration and reports all errors in one {@link ConfigurationException}. */
final class ConfigReader {
  /**
   * The names of the backend sections. Sections of unselected backends are allowed, so that users
   * can choose another backend by changing one line.
   */
  private static final List<String> BACKENDS = List.of("raft", "vsr", "s3", "paxos");

  /** The plugins by type. Searching the class path again for every group would be slow. */
  private static final Map<Class<?>, List<Supplier<?>>> PROVIDERS = new ConcurrentHashMap<>();

  private final ConfigDocument document;
  private final ConfigSection root;

  /** Whether the configuration is read for a client, which needs no backend or storage plugin. */
  private final boolean client;

  ConfigReader(Config config) {
    this(() -> config);
  }

  /** Creates a reader for a source that can be read again to reload settings at run time. */
  ConfigReader(Supplier<Config> source) {
    this(new ConfigDocument(source.get(), source), false);
  }

  private ConfigReader(ConfigDocument document, boolean client) {
    this.document = document;
    this.root = document.section(ConfigSource.ROOT);
    this.client = client;
  }

  /** Reads a document that has only a backend and its section, and returns the backend's module. */
  static Module readBackend(ConfigDocument document) {
    ConfigReader reader = new ConfigReader(document, false);
    Module backend = reader.readBackend(reader.root.clusterWide().text("backend", ""));
    if (document.problems().isEmpty()) {
      document.refuseUnknownKeys(ConfigSource.ROOT);
    }
    reader.throwIfInvalid();
    return backend;
  }

  /** Reads the configuration of one replica. */
  QuorateConfig readNode(NodeId node) {
    return read(node, false, null);
  }

  /**
   * Reads the configuration of a replica that joins an existing group.
   *
   * @param address the advertised address, or null to take it from {@code members}
   */
  QuorateConfig readJoiningNode(NodeId node, @Nullable Endpoint address) {
    return read(node, true, address);
  }

  /** Reads the first member's configuration, for callers that need only group-wide settings. */
  QuorateConfig readAnyNode() {
    return readWithoutAddress(null);
  }

  static QuorateConfig readAnyNode(Path file, Map<String, String> overrides) {
    return new ConfigReader(ConfigSource.read(file, overrides)).readAnyNode();
  }

  /** Reads the configuration for a tool, which needs no members if the backend can find them. */
  QuorateConfig readWithoutAddress(@Nullable NodeId node) {
    return read(node, false, null, false);
  }

  /** Reads the configuration for clients of the group. */
  static GroupConfig readGroup(Config config) {
    return readGroup(() -> config, ConfigReader::logWarning);
  }

  static GroupConfig readGroup(Supplier<Config> source, Consumer<String> warnings) {
    QuorateConfig config =
        new ConfigReader(new ConfigDocument(source.get(), source), true).read(null, false, null);
    config.warnings().forEach(warnings);
    return config.groupConfig();
  }

  /**
   * Logs a warning. The logger is not a static field, because {@code serve} must read the
   * configuration before logging is initialized.
   */
  static void logWarning(String warning) {
    LoggerFactory.getLogger(ConfigReader.class).warn(warning);
  }

  /** The settings of a client without a configuration file. It may have to ask for the group. */
  record Connections(@Nullable GroupId group, GroupIdentity id, Module transport) {}

  /**
   * Reads the settings of a client without a configuration file.
   *
   * @param settings values by key, such as {@code tls.authority}; other keys have their defaults
   */
  static Connections readConnections(Map<String, String> settings) {
    ConfigReader reader =
        new ConfigReader(new ConfigDocument(ConfigSource.fromValues(settings)), true);
    var connections =
        new Connections(
            reader.root.has("group") ? reader.readGroupName() : null,
            reader.readGroupId(),
            reader.readTransport(reader.readTls()));
    reader.document.refuseUnknownKeys(ConfigSource.ROOT);
    reader.throwIfInvalid();
    return connections;
  }

  /** Returns the storage engine on the class path, with default settings. */
  static StorageEngine defaultStorage() {
    ConfigReader reader = new ConfigReader(ConfigFactory.empty());
    Module storage = reader.readStorage();
    reader.throwIfInvalid();
    return ReplicaPlugins.instance(StorageEngine.class, storage, ProcessResources.SHARED);
  }

  private void throwIfInvalid() {
    if (!document.problems().isEmpty()) {
      throw new ConfigurationException(document.problems());
    }
  }

  private QuorateConfig read(
      @Nullable NodeId requested, boolean joins, @Nullable Endpoint address) {
    return read(requested, joins, address, address == null);
  }

  /**
   * Reads and validates all settings.
   *
   * @param membersRequired whether {@code members} is required because no other address is known
   */
  private QuorateConfig read(
      @Nullable NodeId requested,
      boolean joins,
      @Nullable Endpoint address,
      boolean membersRequired) {
    GroupId group = readGroupName();
    GroupIdentity id = readGroupId();
    boolean pinsAddresses = root.flag("pin-addresses", false);
    SortedMap<NodeId, Endpoint> members = readMembers(membersRequired);
    // A replica that binds another address can run with an outdated entry for itself.
    boolean listsOwnAddress = !root.has("listen");
    if (requested != null && address != null) {
      listsOwnAddress &= address.equals(members.put(requested, address));
    }
    Optional<TlsSettings> tls = readTls();
    if (tls.isPresent()) {
      requireTlsCompatibleHosts(members);
    }
    String dataName = root.text("data-dir", "data");
    Path dataDir =
        requested == null
            ? root.path("data-dir", dataName) // Clients create no data directory.
            : root.newFolder("data-dir", dataName);
    NodeId node = readNode(requested, members, dataDir.resolve(group.value()));
    SessionSettings sessions = SessionSettings.read(root.section("sessions"));
    SnapshotSettings snapshot = SnapshotSettings.read(root.section("snapshot"));
    int snapshotIntervalFactorMax = readSnapshotIntervalFactorMax();
    DiskSettings disk = DiskSettings.read(root.section("disk"));
    LimitSettings limits = LimitSettings.read(root.section("limits"));
    Optional<BackupSchedule> backup =
        root.has("backup")
            ? Optional.ofNullable(readOrRecordProblem(this::readBackupSchedule))
            : Optional.empty();
    LeaderConfigSection leader = LeaderConfigSection.read(root.section("leader"), members.keySet());
    ServeSettings serve = readServeSettings();
    // Elsewhere, an empty directory more often means a missing volume than a new group.
    boolean local = members.values().stream().allMatch(Endpoint::isLoopback);
    Bootstrap bootstrap = root.choice("bootstrap", local ? Bootstrap.AUTO : Bootstrap.NEVER);

    RocksDigest rocksDigest =
        root.section("state-machine").choice("rocks-digest", RocksDigest.AUTO);
    Duration shutdownHashTimeout =
        StateMachineConfigSection.readShutdownHashTimeout(root.section("state-machine"));
    ApplyOptions stateMachine =
        StateMachineConfigSection.read(root.section("state-machine"))
            .withEvents(EventsConfigSection.read(root.section("events")));

    String backend = root.clusterWide().name("backend", "", backendNames());
    Module protocol = readBackend(backend);
    Module transport = readTransport(tls);
    Module storage = readStorage();
    backendNames().stream().filter(name -> !name.equals(backend)).forEach(this::skip);
    document.refuseUnknownKeys(ConfigSource.ROOT);

    List<String> warnings = new ArrayList<>(document.misplacedSettings(ConfigSource.ROOT));
    if (!document.problems().isEmpty()) {
      throw new ConfigurationException(
          Stream.concat(document.problems().stream(), warnings.stream()).toList());
    }
    List<String> unprotected = document.ignoredSecuritySettings(ConfigSource.ROOT);
    if (requested != null && !unprotected.isEmpty()) {
      throw new ConfigurationException(unprotected);
    }
    warnings.addAll(document.warnings());
    var replica =
        new ReplicaSettings(
            joins,
            listsOwnAddress,
            bootstrap,
            dataDir.resolve(group.value()).resolve(node.value()),
            sessions,
            snapshot,
            disk,
            limits,
            leader,
            List.copyOf(warnings),
            backup,
            serve,
            rocksDigest,
            shutdownHashTimeout,
            root.has("access"),
            stateMachine);
    var groupConfig =
        new GroupConfig(
            group, id, backend, members, pinsAddresses, tls, document.agreement(), transport);
    return new QuorateConfig(
        node,
        groupConfig,
        replica,
        document,
        List.of(protocol, transport, storage),
        snapshotIntervalFactorMax);
  }

  private GroupIdentity readGroupId() {
    try {
      return root.optionalText("group-id")
          .map(GroupIdentity::parseGiven)
          .orElse(GroupIdentity.UNKNOWN);
    } catch (IllegalArgumentException e) {
      root.problem("group-id", String.valueOf(e.getMessage()));
      return GroupIdentity.UNKNOWN;
    }
  }

  private GroupId readGroupName() {
    String name = root.clusterWide().text("group");
    if (!name.isEmpty()) {
      try {
        return GroupId.of(name);
      } catch (IllegalArgumentException e) {
        root.problem("group", "cannot be used: " + e.getMessage());
      }
    }
    return GroupId.of("unnamed");
  }

  private SortedMap<NodeId, Endpoint> readMembers(boolean required) {
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    SortedMap<Endpoint, NodeId> taken = new TreeMap<>();
    int before = document.problems().size();
    ConfigSection section = root.section("members");
    SortedMap<String, String> texts = section.texts();
    boolean found = findsMembers(root.clusterWide().name("backend", "", backendNames()));
    if (texts.isEmpty() && document.problems().size() == before && (required || !found)) {
      root.problem(
          "members",
          found
              ? "is missing or empty. List at least one replica with its host:port."
                  + " Alternatively, pass '--join HOST:PORT' to 'quorate serve', or"
                  + " '--connect HOST:PORT' instead of --config to other commands"
              : "is missing or empty. List every replica with its host:port");
    }
    texts.forEach((name, address) -> {
      if (address.isBlank()) {
        section.problem(name, "has no address; use host:port");
        return;
      }
      try {
        NodeId node = NodeId.of(name);
        Endpoint endpoint = Endpoint.parse(address);
        NodeId other = taken.putIfAbsent(endpoint, node);
        if (other != null) {
          section.problem(name, "has the same address as " + other + ": " + endpoint);
        }
        members.put(node, endpoint);
      } catch (IllegalArgumentException e) {
        section.problem(name, "is not a valid address: " + e.getMessage());
      }
    });
    document.agree("members", String.join(",", texts.keySet()));
    return members;
  }

  private static boolean findsMembers(String backend) {
    return loadPlugins(BackendPlugin.class)
        .anyMatch(plugin -> plugin.name().equals(backend) && plugin.findsMembers());
  }

  /**
   * Resolves the node id. The node does not have to be listed in {@code members} if it has a data
   * directory, because nodes that join an existing group store their address in that directory.
   */
  private NodeId readNode(
      @Nullable NodeId requested, SortedMap<NodeId, Endpoint> members, Path groupDirectory) {
    if (requested != null
        && !members.isEmpty()
        && !members.containsKey(requested)
        && !Files.isDirectory(groupDirectory.resolve(requested.value()))) {
      List<String> names = members.keySet().stream().map(NodeId::value).toList();
      document.problem(
          "node "
              + requested
              + " is not one of the members in "
              + root.name("members")
              + ": "
              + String.join(", ", names));
    }
    if (requested != null) {
      return requested;
    }
    return members.isEmpty() ? NodeId.of("unnamed") : members.firstKey();
  }

  /** Rejects host names that may resolve but cannot be checked against a TLS certificate. */
  private void requireTlsCompatibleHosts(SortedMap<NodeId, Endpoint> members) {
    members.forEach((node, endpoint) -> {
      if (endpoint.host().indexOf('_') >= 0) {
        root.section("members")
            .problem(
                node.value(),
                "has an underscore in its host "
                    + endpoint.host()
                    + ", which TLS cannot verify. Use an IP address, or a host name with only"
                    + " letters, digits and hyphens");
      }
    });
  }

  private Optional<TlsSettings> readTls() {
    if (!root.has("tls")) {
      return Optional.empty();
    }
    ConfigSection section = root.section("tls");
    if (section.has("authority") && !section.has("certificate") && !section.has("key")) {
      return Optional.of(TlsSettings.ofClient(section.file("authority")));
    }
    return Optional.of(
        new TlsSettings(
            section.file("certificate"), section.file("key"), section.file("authority")));
  }

  private ServeSettings readServeSettings() {
    ConfigSection logging = root.section("logging");
    return new ServeSettings(
        readHttpEndpoint(),
        logging.choice("level", ServeSettings.LogLevel.INFO),
        logging.choice("format", ServeSettings.LogFormat.TEXT));
  }

  /** Reads the HTTP endpoint. A port without a host binds to loopback. */
  private Optional<Endpoint> readHttpEndpoint() {
    Optional<String> text = root.optionalText("http");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    boolean port = text.get().chars().allMatch(Character::isDigit);
    try {
      return Optional.of(Endpoint.parse(port ? "127.0.0.1:" + text.get() : text.get()));
    } catch (IllegalArgumentException e) {
      root.problem("http", "must be a port or host:port: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** By default, an interval that the user has set does not grow with the state. */
  private int readSnapshotIntervalFactorMax() {
    ConfigSection section = root.section("snapshot");
    boolean explicit = section.has("every-log-bytes") || root.has("s3.snapshot-every-slots");
    return section.number(
        "max-interval-factor", explicit ? 1 : SnapshotInterval.DEFAULT_FACTOR_MAX, 1, 1000);
  }

  private @Nullable BackupSchedule readBackupSchedule() {
    ConfigSection section = root.section("backup");
    String to = section.text("to");
    Duration every =
        section.duration(
            "every", Duration.ofHours(24), Duration.ofSeconds(1), Duration.ofDays(365));
    int keep = section.number("keep", 7, 1, 10_000);
    BackupStoreResolver.schemes().stream()
        .filter(scheme -> !to.startsWith(scheme + "://"))
        .forEach(scheme -> document.skip(section.name(scheme)));
    if (to.isEmpty()) {
      return null;
    }
    if (client && to.contains("://") && BackupStoreResolver.schemes().isEmpty()) {
      skip("backup");
      return null;
    }
    if (!client && !to.contains("://")) {
      var _ = section.newFolder("to", to);
    }
    try {
      return new BackupSchedule(to, every, keep, BackupStoreResolver.configure(to, root));
    } catch (IllegalArgumentException e) {
      section.problem("to", "is not a valid backup location: " + e.getMessage());
      return null;
    }
  }

  private Module readBackend(String name) {
    SortedMap<String, BackendPlugin> plugins = backendPlugins();
    if (name.isEmpty()) {
      root.problem(
          "backend",
          "is missing. Set it to one of " + join(client ? backendNames() : plugins.keySet()));
      return Modules.EMPTY_MODULE;
    }
    if (skipIfClientLacksPlugin(name, plugins.keySet())) {
      return Modules.EMPTY_MODULE;
    }
    return configure("backend", name, plugins, BackendPlugin::configure);
  }

  private Module readTransport(Optional<TlsSettings> tls) {
    var plugins = byName(TransportPlugin.class, TransportPlugin::name);
    String name = readPluginName("transport", plugins, "grpc");
    return configure(
        "transport",
        name,
        plugins,
        (plugin, section) -> plugin.configure(section, tls.orElse(null)));
  }

  private Module readStorage() {
    var plugins = byName(StoragePlugin.class, StoragePlugin::name);
    String name = readPluginName("storage", plugins, "disk");
    if (skipIfClientLacksPlugin(name, plugins.keySet())) {
      skip("disk");
      return Modules.EMPTY_MODULE;
    }
    return configure("storage", name, plugins, StoragePlugin::configure);
  }

  private String readPluginName(String key, SortedMap<String, ?> plugins, String builtIn) {
    return root.name(
        key, plugins.size() == 1 ? plugins.firstKey() : builtIn, List.copyOf(plugins.keySet()));
  }

  /** Returns the module of the plugin that a key selects, or an empty one after a problem. */
  private <P> Module configure(
      String key,
      String name,
      Map<String, P> plugins,
      BiFunction<P, ConfigSection, Module> reader) {
    P plugin = plugins.get(name);
    if (plugin == null) {
      root.problem(
          key,
          "is set to \""
              + name
              + "\", which is not on the class path; available: "
              + join(plugins.keySet()));
      return Modules.EMPTY_MODULE;
    }
    Module module = readOrRecordProblem(() -> reader.apply(plugin, root.section(name)));
    return module == null ? Modules.EMPTY_MODULE : module;
  }

  /**
   * Runs the supplier and records a validation failure as a configuration problem. To avoid
   * duplicates, the failure is ignored if the supplier has already recorded a problem.
   */
  private <T> @Nullable T readOrRecordProblem(Supplier<? extends @Nullable T> reading) {
    int before = document.problems().size();
    try {
      return reading.get();
    } catch (IllegalArgumentException e) {
      if (document.problems().size() == before) {
        document.problem(String.valueOf(e.getMessage()));
      }
      return null;
    }
  }

  /** Skips a plugin's section and returns true if this is a client without that plugin. */
  private boolean skipIfClientLacksPlugin(String name, Collection<String> installed) {
    boolean left =
        client && !installed.contains(name) && (installed.isEmpty() || BACKENDS.contains(name));
    if (left) {
      skip(name);
    }
    return left;
  }

  /** Returns the names of the installed backends and of all built-in ones. */
  private static List<String> backendNames() {
    return Stream.concat(backendPlugins().keySet().stream(), BACKENDS.stream())
        .distinct()
        .sorted()
        .toList();
  }

  private void skip(String section) {
    document.skip(root.name(section));
  }

  private static String join(Collection<String> names) {
    return names.isEmpty() ? "none" : String.join(", ", names);
  }

  static SortedMap<String, BackendPlugin> backendPlugins() {
    return byName(BackendPlugin.class, BackendPlugin::name);
  }

  private static <P> SortedMap<String, P> byName(Class<P> kind, Function<P, String> nameOf) {
    SortedMap<String, P> plugins = new TreeMap<>();
    loadPlugins(kind).forEach(plugin -> plugins.putIfAbsent(nameOf.apply(plugin), plugin));
    return plugins;
  }

  static <P> Stream<P> loadPlugins(Class<P> kind) {
    return PROVIDERS
        .computeIfAbsent(
            kind,
            key ->
                List.copyOf(
                    ServiceLoader.load(kind, ConfigReader.class.getClassLoader()).stream()
                        .toList()))
        .stream()
        .map(provider -> kind.cast(provider.get()));
  }
}
