// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.Contender;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.compare.Replica;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.bench.peers.LibraryReplica;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.NoOpLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aeron Cluster over UDP on loopback, with its log in the Aeron archive.
 *
 * <p>{@code docs/benchmarking/other-systems.md} lists the settings. With {@code --durability
 * fsync}, the archive, catalog and cluster use file sync level 1, because level 0 never syncs. Each
 * replica is limited to three threads plus the driver's, because all replicas share the machine.
 */
public final class AeronContender implements Contender {
  static final Logger LOG = LoggerFactory.getLogger(AeronContender.class);

  /**
   * An error handler that only logs. The comparison detects errors through failed calls and stopped
   * replicas.
   */
  static final ErrorHandler QUIET = error -> LOG.debug("Aeron error", error);

  /**
   * The client channel. Aeron limits a message to one eighth of the term length. The term length is
   * chosen so that the largest command and the client statistics fit within that limit.
   */
  static final String CLIENT_CHANNEL = "aeron:udp?term-length=16m";

  static final IdleGate GATE = new IdleGate();

  private static final String ANY_PORT = "aeron:udp?endpoint=127.0.0.1:0";
  private static final String IPC_CHANNEL = "aeron:ipc?term-length=64k";
  private static final Path MEMORY = Path.of("/dev/shm");

  /**
   * The number of additional ports per replica: one each for consensus, log, catch-up and archive
   * traffic. Client requests use the main port.
   */
  private static final int EXTRA_PORTS = 4;

  private static final int ARCHIVE_PORT = 3;

  @Override
  public boolean setWaiting(boolean waiting) {
    GATE.setClosed(waiting);
    return true;
  }

  @Override
  public int extraPorts() {
    return EXTRA_PORTS;
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return new ContenderDescription(
        setup.durability() + " (file sync level " + syncLevel(setup) + ")",
        "Aeron Cluster "
            + Contender.version(ConsensusModule.class)
            + ", file sync level "
            + syncLevel(setup)
            + " for the archive, catalog and cluster (0 by default), leader heartbeat timeout "
            + TimeUnit.NANOSECONDS.toSeconds(
                ConsensusModule.Configuration.LEADER_HEARTBEAT_TIMEOUT_DEFAULT_NS)
            + " s (its default), shared threading mode for the media driver and archive, backoff"
            + " idle strategies, reads replicated through the log, sparse term buffers, "
            + setup.connectionsOr(1)
            + " session(s) on one media driver and polling thread, session limit raised to fit, no"
            + " retries");
  }

  private static int syncLevel(ClusterUnderTestConfig setup) {
    return setup.synced() ? 1 : 0;
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    requireAddOpens();
    String driver = driverDirectory(setup, "n" + node);
    File directory = Path.of(setup.directory(), "n" + node).toFile();
    BenchmarkStateMachine counters = setup.machine();
    CounterService service = new CounterService(counters);
    Deque<AutoCloseable> parts = new ArrayDeque<>();
    // The driver stops first, because closing the log while it is running would notify followers.
    Replica replica =
        new LibraryReplica(
            counters,
            service::status,
            () -> CloseHelper.close(QUIET, parts.pollLast()),
            () -> CloseHelper.closeAll(QUIET, parts));
    try {
      parts.push(MediaDriver.launch(driver(driver)));
      parts.push(Archive.launch(archive(setup, node, driver, directory)));
      parts.push(ConsensusModule.launch(consensus(setup, node, driver, directory)));
      parts.push(
          ClusteredServiceContainer.launch(
              new ClusteredServiceContainer.Context()
                  .aeronDirectoryName(driver)
                  .archiveContext(archiveClient(driver))
                  .clusterDir(new File(directory, "cluster"))
                  .clusteredService(service)
                  .idleStrategySupplier(
                      GATE.around(
                          ClusteredServiceContainer.Configuration.idleStrategySupplier(null)))
                  .errorHandler(QUIET)
                  .terminationHook(() -> {})));
      return replica;
    } catch (RuntimeException e) {
      replica.abort().join();
      throw new RunFailedException("failed to start Aeron replica n" + node + ": " + e, e);
    }
  }

  /**
   * Configures a media driver. Each replica and the client have their own driver, as they would on
   * separate machines.
   */
  static MediaDriver.Context driver(String directory) {
    return new MediaDriver.Context()
        .aeronDirectoryName(directory)
        .threadingMode(ThreadingMode.SHARED)
        .sharedIdleStrategy(GATE.around(() -> Configuration.sharedIdleStrategy(null)).get())
        .termBufferSparseFile(true)
        .spiesSimulateConnection(true)
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(true)
        .errorHandler(QUIET);
  }

  private static Archive.Context archive(
      ClusterUnderTestConfig setup, int node, String driver, File directory) {
    return new Archive.Context()
        .aeronDirectoryName(driver)
        .archiveDir(new File(directory, "archive"))
        .controlChannel(
            "aeron:udp?endpoint=" + address(setup.extraPorts().get(node - 1).get(ARCHIVE_PORT)))
        .localControlChannel(IPC_CHANNEL)
        .replicationChannel(ANY_PORT)
        .recordingEventsEnabled(false)
        .threadingMode(ArchiveThreadingMode.SHARED)
        .idleStrategySupplier(GATE.around(Archive.Configuration.idleStrategySupplier(null)))
        .fileSyncLevel(syncLevel(setup))
        .catalogFileSyncLevel(syncLevel(setup))
        .errorHandler(QUIET);
  }

  private static AeronArchive.Context archiveClient(String driver) {
    return new AeronArchive.Context()
        .aeronDirectoryName(driver)
        .lock(NoOpLock.INSTANCE)
        .controlRequestChannel(IPC_CHANNEL)
        .controlResponseChannel(IPC_CHANNEL);
  }

  private static ConsensusModule.Context consensus(
      ClusterUnderTestConfig setup, int node, String driver, File directory) {
    return new ConsensusModule.Context()
        .aeronDirectoryName(driver)
        .archiveContext(archiveClient(driver))
        .clusterDir(new File(directory, "cluster"))
        .clusterMemberId(node - 1)
        .idleStrategySupplier(
            GATE.around(ClusteredServiceContainer.Configuration.idleStrategySupplier(null)))
        .clusterMembers(members(setup))
        // A session that reconnects counts twice until the old one times out.
        .maxConcurrentSessions(
            ConsensusModule.Configuration.MAX_CONCURRENT_SESSIONS_DEFAULT
                + 2 * setup.connectionsOr(1))
        .ingressChannel(CLIENT_CHANNEL)
        .replicationChannel(ANY_PORT)
        .fileSyncLevel(syncLevel(setup))
        .errorHandler(QUIET)
        .terminationHook(() -> {});
  }

  /** Formats the members as {@code id,ingress,consensus,log,catchup,archive|…}. */
  private static String members(ClusterUnderTestConfig setup) {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < setup.ports().size(); i++) {
      List<String> member = new ArrayList<>(List.of("" + i, address(setup.ports().get(i))));
      setup.extraPorts().get(i).forEach(port -> member.add(address(port)));
      members.add(String.join(",", member));
    }
    return String.join("|", members);
  }

  /** Formats the ingress endpoints as {@code 0=127.0.0.1:7101,1=…}. */
  static String ingressEndpoints(ClusterUnderTestConfig setup) {
    List<String> endpoints = new ArrayList<>();
    for (String address : setup.addresses()) {
      endpoints.add(endpoints.size() + "=" + address);
    }
    return String.join(",", endpoints);
  }

  private static String address(int port) {
    return "127.0.0.1:" + port;
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    requireAddOpens();
    return new AeronLoadClient(setup);
  }

  /** Checks for the JVM flag that Aeron's Agrona library needs for memory access. */
  private static void requireAddOpens() {
    if (!Object.class.getModule().isOpen("jdk.internal.misc", AeronContender.class.getModule())) {
      throw new RunFailedException(
          "Aeron requires the JVM flag '--add-opens"
              + " java.base/jdk.internal.misc=ALL-UNNAMED'. Add this flag, or use the"
              + " ./quorate launcher");
    }
  }

  /**
   * Returns the directory for a driver's buffers. Prefers shared memory, as Aeron does by default,
   * to avoid extra disk writes.
   */
  static String driverDirectory(ClusterUnderTestConfig setup, String name) {
    Path directory = Path.of(setup.directory());
    return Files.isWritable(MEMORY)
        ? MEMORY.resolve(directory.getFileName() + "-" + name).toString()
        : directory.resolve("driver-" + name).toString();
  }

  /** Deletes the driver directories that killed processes left in shared memory. */
  @Override
  public void cleanUp(ClusterUnderTestConfig setup) {
    for (int node = 1; node <= setup.ports().size(); node++) {
      IoUtil.delete(new File(driverDirectory(setup, "n" + node)), true);
    }
    IoUtil.delete(new File(driverDirectory(setup, "client")), true);
  }
}
