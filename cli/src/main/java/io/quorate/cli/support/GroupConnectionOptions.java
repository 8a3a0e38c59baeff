// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.node.Backups;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Options for connecting to a running group. */
public final class GroupConnectionOptions extends CommandPart {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration STATUS_TIMEOUT_MIN = Duration.ofSeconds(2);
  private static final int OUTSTANDING_MAX = 1024;

  @ArgGroup(multiplicity = "1")
  private @Nullable ConnectionTarget target;

  @Option(
      names = "--timeout",
      paramLabel = "<time>",
      defaultValue = "10s",
      description =
          "Maximum time to wait for a response, including retries; default ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ofSeconds(10);

  @Option(
      names = "--token-file",
      paramLabel = "<file>",
      description =
          "File that contains the access token; default: the environment variable"
              + " QUORATE_TOKEN_FILE.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--group",
      paramLabel = "<name>",
      description = "The name of the group. With --connect, it is needed if groups share a port.")
  private @Nullable String group;

  @Option(
      names = "--group-id",
      paramLabel = "<id>",
      description = "Use only the group with this id, which 'quorate status' shows.")
  private @Nullable String groupId;

  /** Mutually exclusive options for locating the group. */
  static final class ConnectionTarget {
    @Option(
        names = "--config",
        paramLabel = "<file>",
        required = true,
        description = "Connect to the members listed in this configuration file.")
    private @Nullable Path config;

    @Option(
        names = "--connect",
        paramLabel = "<host:port,...>",
        required = true,
        description =
            "Comma-separated addresses of one or more replicas. The remaining members are"
                + " discovered automatically.")
    private @Nullable String connect;
  }

  /** Connects to the group. The caller must close the returned client. */
  public QuorateClient connect() {
    // Replace a zero timeout with 1 ns, because ClientSettings requires a positive timeout.
    Duration limit = timeout.isZero() ? Duration.ofNanos(1) : timeout;
    Duration attempt = limit.compareTo(ATTEMPT_TIMEOUT) < 0 ? limit : ATTEMPT_TIMEOUT;
    ClientSettings options =
        ClientSettings.DEFAULT
            .withTimeout(limit)
            .withAttemptTimeout(attempt)
            .withWindow(OUTSTANDING_MAX);
    ConnectionTarget given = Objects.requireNonNull(target);
    if (given.config != null) {

      GroupConfig file = GroupConfig.load(given.config, overrides(), this::warn);
      QuorateClient client = QuorateClient.connect(file, options);
      try {
        client.requireGroup();
      } catch (StartException e) {
        client.close();
        throw e;
      }

      client.notices().forEach(notice -> err().println("quorate: " + notice));
      return client;
    }
    return QuorateClient.connect(endpoints(given), overrides(), options);
  }

  private static List<Endpoint> endpoints(ConnectionTarget given) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String text : Objects.requireNonNullElse(given.connect, "").split(",")) {
      try {
        endpoints.add(Endpoint.parse(text));
      } catch (IllegalArgumentException e) {
        throw new ConfigurationException("--connect: " + e.getMessage());
      }
    }
    return endpoints;
  }

  /** Requests the groups at each address of {@code --connect}, or of the configured members. */
  public SortedMap<Endpoint, CompletableFuture<List<HostedGroup>>> listGroups() {
    ConnectionTarget given = Objects.requireNonNull(target);
    SortedMap<Endpoint, CompletableFuture<List<HostedGroup>>> hosts = new TreeMap<>();
    if (given.config == null) {
      for (Endpoint address : endpoints(given)) {
        hosts.put(address, QuorateClient.groupsAt(address, overrides(), timeout));
      }
    } else {
      GroupConfig file = GroupConfig.load(given.config, overrides());
      for (Endpoint address : file.members().values()) {
        hosts.put(address, QuorateClient.groupsAt(address, file, timeout));
      }
    }
    return hosts;
  }

  /**
   * Returns a {@code Backups} instance, using the configuration file's storage settings if one was
   * given.
   */
  public Backups backups() {
    Path config = config();
    return config == null ? Backups.unconfigured() : Backups.configured(config, overrides());
  }

  /** Returns the settings of an arbitrary member, or empty if no configuration file was given. */
  public Optional<QuorateConfig> settings() {
    Path config = config();
    if (config == null) {
      return Optional.empty();
    }
    Optional<NodeId> member =
        GroupConfig.load(config, Map.of()).members().keySet().stream().findFirst();
    return Optional.of(QuorateConfig.load(config, member.orElse(NodeId.of("unnamed"))));
  }

  /** Returns the settings that override the configuration file. */
  private Map<String, String> overrides() {
    Map<String, String> overrides = new TreeMap<>();
    String file = tokenFile == null ? System.getenv("QUORATE_TOKEN_FILE") : tokenFile.toString();
    if (file != null && !file.isEmpty()) {
      overrides.put("grpc.token-file", file);
    }
    if (group != null) {
      overrides.put("group", group);
    }
    if (groupId != null) {
      overrides.put("group-id", groupId);
    }
    return overrides;
  }

  /** Returns the configuration file, or null if {@code --connect} was given instead. */
  public @Nullable Path config() {
    return target == null ? null : target.config;
  }

  /** Returns the arguments that connect another command to the same group. */
  public List<String> arguments() {
    return Stream.of("--config", "--connect", "--token-file", "--group", "--group-id")
        .flatMap(name ->
            spec().findOption(name).originalStringValues().stream()
                .map(value -> name + "=" + value))
        .toList();
  }

  /** Returns the timeout for one request. */
  public Duration timeout() {
    return timeout;
  }

  /**
   * Returns the timeout for a status request. It is kept short because dead replicas may never
   * respond.
   */
  public Duration statusTimeout() {
    return statusTimeout(timeout);
  }

  public static Duration statusTimeout(Duration timeout) {
    Duration share = timeout.dividedBy(5);
    Duration upperBound = share.compareTo(STATUS_TIMEOUT_MIN) < 0 ? STATUS_TIMEOUT_MIN : share;
    return timeout.compareTo(upperBound) < 0 ? timeout : upperBound;
  }
}
