// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.NodeId;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.StandardStream;
import io.quorate.cli.support.Subcommand;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.ListenCheck;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.ServeSettings;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate serve}: runs one replica of the key-value store or of a user's state machine. */
@Command(
    name = "serve",
    description =
        "Runs replicas until SIGTERM or SIGINT. The default state machine is a key-value store.",
    footer = {
      "",
      "Prints one line to standard output when it is ready. Role changes and faults"
          + " are logged to standard error. For more detail, set 'logging.level' to"
          + " 'debug' in the configuration file; no restart is needed.",
      "Exit status: 0 after SIGTERM, 1 if the replica halted because of a fault, 2 if the"
          + " configuration, port or data directory is unusable."
    })
public final class ServeCommand extends Subcommand {

  @Option(
      names = "--config",
      required = true,
      paramLabel = "<file>",
      description =
          "The group's configuration file (HOCON), or a directory with one *.conf file for each"
              + " group. With a directory, a group that fails does not end the process.")
  private Path config;

  @Option(
      names = "--node",
      required = true,
      paramLabel = "<name>",
      description = "The name of this replica.")
  private String node;

  @Option(
      names = "--join",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "<host:port>",
      description =
          "Join a running group and advertise this address; default: the configured"
              + " address. Except with the s3 backend, the replica waits until it is added"
              + " with 'quorate admin add' or 'quorate admin replace'.")
  private @Nullable String join;

  @Option(
      names = "--set",
      paramLabel = "<key=value>",
      description =
          "Override a configuration setting, such as raft.pre-vote=false. Can be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Mixin private MachineOptions machine;

  @Option(
      names = "--ignore-failed-groups",
      description =
          "With a directory, pass /ready even if some groups have failed since the start.")
  private boolean ignoreFailedGroups;

  @Option(
      names = "--print-config",
      description = "Print the effective configuration, including defaults, and exit.")
  private boolean printConfig;

  @Override
  public Integer call() throws InterruptedException {
    if (Files.isDirectory(config)) {
      return serveDirectory();
    }
    QuorateConfig effective = loadConfig(config, join);
    if (ignoreFailedGroups) {
      throw CommandException.usageError(
          "--ignore-failed-groups needs a directory of groups, but " + config + " is a file");
    }
    if (printConfig) {
      PrintWriter out = out();
      effective.warnings().forEach(this::warn);
      out.print(effective.effective());
      out.flush();
      return 0;
    }
    detachOutput();
    GrpcServer.declareOnlyGroup(effective.group());
    LogLevelReloader log =
        LogLevelReloader.initialize(
            config, effective.serve(), () -> loadConfig(config, join).serve());
    if (effective.serve().http().isPresent()) {
      ListenCheck.verify(effective); // The replica checks this too, but the HTTP port opens first.
    }
    try (MonitoringServer monitoring =
        effective.serve().http().map(MonitoringServer::open).orElse(null)) {
      return new ReplicaServer(effective, out(), err()).run(machine::load, log, monitoring);
    }
  }

  private void detachOutput() {
    CommandLine root = spec().root().commandLine();
    if (root.getOut() instanceof StandardStream) {
      // From here on, output that cannot be written is dropped, and the replica keeps running.
      NonBlockingOutputStream.install();
      StandardStream.attach(root);
    }
  }

  private int serveDirectory() throws InterruptedException {
    if (printConfig) {
      throw CommandException.usageError(
          "--print-config shows one group. Pass one of the files in " + config + " to --config");
    }
    Function<Path, QuorateConfig> reader =
        file ->
            loadConfig(file, join == null && file.toString().endsWith(".join.conf") ? "" : join);
    var files = new GroupFiles(config, reader);
    Path first = files.firstValid();
    ServeSettings settings = reader.apply(first).serve();
    detachOutput();
    LogLevelReloader log =
        LogLevelReloader.initialize(first, settings, () -> reader.apply(first).serve());
    try (MonitoringServer monitoring = settings.http().map(MonitoringServer::open).orElse(null)) {
      var context =
          new ServedGroup.Context(
              new QuorateHost(),
              new ConcurrentHashMap<>(),
              files,
              machine.load(),
              settings,
              monitoring,
              out(),
              err());
      return new HostServer(node, context, ignoreFailedGroups).run(log);
    }
  }

  /** Loads the configuration of an existing member, and suggests --join if the node is unknown. */
  private QuorateConfig loadMember(Path file, NodeId self) {
    try {
      return QuorateConfig.load(file, self, overrides);
    } catch (ConfigurationException e) {
      String unknownNode = "node " + self + " is not one of the members";
      String hint = ". To start a new member, pass --join HOST:PORT";
      throw new ConfigurationException(
          e.problems().stream()
              .map(problem -> problem.startsWith(unknownNode) ? problem + hint : problem)
              .toList());
    }
  }

  private QuorateConfig loadConfig(Path file, @Nullable String address) {
    NodeId self = ArgumentUtils.parseNodeId("--node", node);
    if (address == null) {
      return loadMember(file, self);
    }
    try {
      Optional<Endpoint> given =
          address.isEmpty() ? Optional.empty() : Optional.of(Endpoint.parse(address));
      return QuorateConfig.joining(file, self, given, overrides);
    } catch (IllegalArgumentException e) {
      throw CommandException.usageError("--join: " + e.getMessage());
    }
  }
}
