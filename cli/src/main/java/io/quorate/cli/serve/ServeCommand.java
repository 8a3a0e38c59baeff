// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.StandardStream;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.ListenCheck;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateNode;
import io.quorate.node.ServeSettings;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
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
  private static final long STARTUP_POLL_MILLIS = 10;
  private static final long WATCH_MILLIS = 50;
  private static final long LOG_LEVEL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  static final long SLOW_START_NANOS = TimeUnit.SECONDS.toNanos(5);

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
      return run(effective, log, monitoring, out());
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
              machine.factory(),
              settings,
              monitoring,
              out(),
              err());
      return new HostServer(node, context, ignoreFailedGroups).run(log);
    }
  }

  private int run(
      QuorateConfig effective,
      LogLevelReloader log,
      @Nullable MonitoringServer monitoring,
      PrintWriter out)
      throws InterruptedException {
    CountDownLatch stopping = new CountDownLatch(1);
    AtomicBoolean failed = new AtomicBoolean();
    AtomicReference<@Nullable QuorateNode> started = new AtomicReference<>();
    Thread hook =
        new Thread(() -> stop(effective.node(), started.get(), stopping, failed), "quorate-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    QuorateNode replica;
    try {
      StateMachine service = machine.factory().get();
      replica = QuorateNode.start(effective, service);
      started.set(replica);
    } catch (StartException e) {
      // A service manager restarts the replica after status 1, but not after status 2.
      throw e.isRetryable() ? CommandException.failed(String.valueOf(e.getMessage())) : e;
    } finally {
      failed.set(started.get() == null);
    }
    if (monitoring != null) {
      monitoring.attach(replica, () -> stopping.getCount() == 0);
    }
    String fault = monitor(replica, log, stopping, out);
    if (replica.belonging() == QuorateNode.Belonging.REMOVED) {
      out.println(removedLine(replica));
      failed.set(true); // Suppress the shutdown hook's message.
      replica.close();
      return 0;
    }
    if (fault != null) {
      failed.set(true);
      throw CommandException.failed(effective.node() + " halted: " + fault);
    }
    hook.join();
    return 0;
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

  /**
   * Monitors the replica and prints a line when it is ready. Returns the reason if it halts or is
   * removed, or null on shutdown.
   */
  private @Nullable String monitor(
      QuorateNode replica, LogLevelReloader log, CountDownLatch stopping, PrintWriter out)
      throws InterruptedException {
    long started = System.nanoTime();
    long logLevelRead = started;
    boolean ready = false;
    boolean warned = false;
    do {
      if (System.nanoTime() - logLevelRead >= LOG_LEVEL_NANOS) {
        logLevelRead = System.nanoTime();
        log.reloadIfChanged();
      }
      // Keep polling after startup, so that the readiness check detects a lost leader.
      boolean caughtUp = replica.isReady();
      ReplicaReport report = replica.status();
      ReplicaStatus status = report.protocol();
      // An empty directory has nothing that an operator could inspect or readmit.
      boolean isEmptyAndExcluded =
          report.stopReason().equals(Optional.of(StopReason.DATA_LOST))
              && !report.identity().isKnown();
      if (status.role() == Role.HALTED
          || isEmptyAndExcluded
          || replica.belonging() == QuorateNode.Belonging.REMOVED) {
        return status.roleReason() + stopReasonSuffix(report);
      }
      if (!ready && caughtUp && report.isServed()) {
        ready = true;
        out.println(readyLine(replica, report));
      } else if (!ready && !warned && System.nanoTime() - started > SLOW_START_NANOS) {
        warned = true;
        err().println(notReadyMessage(report, replica));
      }
    } while (!stopping.await(ready ? WATCH_MILLIS : STARTUP_POLL_MILLIS, TimeUnit.MILLISECONDS));
    return null;
  }

  static String stopReasonSuffix(ReplicaReport report) {
    return report.stopReason().map(reason -> " (stop reason: " + reason.label() + ")").orElse("");
  }

  static String notReadyMessage(ReplicaReport report, QuorateNode replica) {
    ReplicaStatus status = report.protocol();
    QuorateConfig config = replica.config();
    if (!report.identity().isKnown() && report.health().startsWith("waiting")) {
      return status.self() + " is " + report.health();
    }
    if (replica.belonging() == QuorateNode.Belonging.WAITS) {
      return status.self()
          + " is waiting to become a member of group "
          + config.group()
          + ". Run 'quorate admin add "
          + status.self()
          + "="
          + replica.address()
          + "' or 'quorate admin replace'";
    }
    if (report.suspension().isPresent()) {
      return status.self() + " is suspended: " + report.suspension().get();
    }
    if (status.phase().equals(ReplicaStatus.SWITCHING)) {
      return status.self() + " is " + status.roleReason();
    }
    if (status.leader() != null && status.role() != Role.RECOVERING) {
      return status.self()
          + (report.hasLocalNetworkFault()
              ? " is not ready: " + report.health()
              : " is still catching up");
    }
    if (replica.backend().equals("s3")) { // An S3 replica does not depend on its peers.
      return status.self() + " is waiting for its object store: " + status.roleReason();
    }
    if (status.role() == Role.RECOVERING) {
      return status.self()
          + " is excluded from the quorum until it is repaired: "
          + status.roleReason()
          + (config.members().size() == 1
              ? "; there is no other replica to repair it from. Run 'quorate admin inspect' for"
                  + " details"
              : "");
    }
    return status.self()
        + " has no leader yet and is waiting for a majority: "
        + status.roleReason();
  }

  /**
   * Returns the label for the replica's address. If {@code listen} is set, the advertised address
   * may differ from the bound address.
   */
  static String addressLabel(QuorateConfig config) {
    boolean hasListenAddress =
        config.effective().lines().anyMatch(line -> line.strip().startsWith("listen = "));
    return hasListenAddress ? "advertised as" : "listening at";
  }

  static String removedLine(QuorateNode replica) {
    QuorateConfig config = replica.config();
    if (replica.failure().orElse(null) == StopReason.DESTROYED) {
      return "group %s was destroyed, and %s has deleted its files"
          .formatted(config.group(), config.node());
    }
    return "%s is no longer a member of group %s; the directory %s is no longer needed"
        .formatted(config.node(), config.group(), config.dataDirectory());
  }

  static String readyLine(QuorateNode replica, ReplicaReport report) {
    QuorateConfig config = replica.config();
    ReplicaStatus status = report.protocol();
    return String.format(
        Locale.ROOT,
        "%s is ready: %s in epoch %d, leader %s, group %s (%s), %s %s, data in %s",
        config.node(),
        FormatUtils.formatRole(status.role()),
        status.epoch(),
        status.leader(),
        config.group(),
        report.backend(),
        addressLabel(config),
        replica.address(),
        config.dataDirectory());
  }

  /**
   * The shutdown hook. Drains the replica, then exits with status 0 instead of the signal's status.
   */
  private void stop(
      NodeId self, @Nullable QuorateNode replica, CountDownLatch stopping, AtomicBoolean failed) {
    stopping.countDown();
    try {
      if (replica != null) { // If the replica is still starting, exit without draining it.
        replica.close();
      }
    } catch (RuntimeException e) {
      err().println("quorate: " + self + ": " + ErrorHandler.describe(e));
      NonBlockingOutputStream.drain();
      Runtime.getRuntime().halt(1);
    }
    if (!failed.get()) {
      out().println(self + " has stopped");
      NonBlockingOutputStream.drain();
      Runtime.getRuntime().halt(0);
    }
    if (replica != null) {
      EventLoops.of(ProcessResources.SHARED).shutDown();
    }
    NonBlockingOutputStream.drain();
  }
}
