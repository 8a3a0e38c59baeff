// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.ratis;

import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.ConnectionPool;
import io.quorate.bench.compare.Contender;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.compare.Replica;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.bench.peers.LibraryReplica;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Apache Ratis with its own gRPC transport and segmented log, which syncs by default.
 *
 * <p>Two settings differ from the defaults. Reads are linearizable, and the client allows as many
 * outstanding calls as the load needs. By default, it blocks beyond 100.
 */
public final class RatisContender implements Contender {
  private static final int OUTSTANDING_DEFAULT = 100;

  /**
   * The default number of clients. The writes of one client are ordered, and enter the log one at a
   * time, so a single client would limit the throughput.
   */
  private static final int CONNECTIONS = 16;

  /**
   * The logger of Ratis's shaded gRPC library. A strong reference prevents it from being garbage
   * collected, which would reset its level.
   */
  private static final Logger GRPC_LOGGER = Logger.getLogger("org.apache.ratis.thirdparty");

  /** Creates the contender. Invoked reflectively in the library's isolated class loader. */
  public RatisContender() {
    GRPC_LOGGER.setLevel(Level.OFF);
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return new ContenderDescription(
        setup.durability(),
        "Apache Ratis "
            + Contender.version(RaftServer.class)
            + ", election timeout 150 to 300 ms (its default), linearizable reads by read index,"
            + " outstanding requests at most "
            + outstanding(setup)
            + " (100 by default), retries deduplicated by its retry cache, "
            + setup.connectionsOr(CONNECTIONS)
            + " client(s)"
            + (setup.synced() ? "" : ", unsafe flush"));
  }

  private static int outstanding(ClusterUnderTestConfig setup) {
    return Math.max(OUTSTANDING_DEFAULT, setup.clients() + setup.clients() / 4);
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, setup.ports().get(node - 1));
    File directory = Path.of(setup.directory(), "n" + node).toFile();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory));
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !setup.synced());
    BenchmarkStateMachine counters = setup.machine();
    RaftGroup group = group(setup);
    try {
      RaftServer server =
          RaftServer.newBuilder()
              .setServerId(RaftPeerId.valueOf("n" + node))
              .setGroup(group)
              .setStateMachine(new CounterStateMachine(counters))
              .setProperties(properties)
              .build();
      server.start();
      // Closing the connections blocks too, so it is the first step of the stop.
      return new LibraryReplica(
          counters,
          () -> status(server.getDivision(group.getGroupId()).getInfo()),
          () -> {},
          () -> {
            try (server) {
              server.getServerRpc().close();
            }
          });
    } catch (IOException e) {
      throw new RunFailedException("failed to start Ratis replica n" + node + ": " + e, e);
    }
  }

  private static Replica.Status status(DivisionInfo info) {
    return new Replica.Status(
        info.isLeader() && info.isLeaderReady(), info.getCurrentTerm(), info.getLastAppliedIndex());
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    return new ConnectionPool(setup.connectionsOr(CONNECTIONS), () -> newClient(setup));
  }

  private static LoadClient newClient(ClusterUnderTestConfig setup) {
    RaftProperties properties = new RaftProperties();
    RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, outstanding(setup));
    return new RatisLoadClient(
        RaftClient.newBuilder().setProperties(properties).setRaftGroup(group(setup)).build());
  }

  private static RaftGroup group(ClusterUnderTestConfig setup) {
    List<RaftPeer> peers = new ArrayList<>();
    for (String address : setup.addresses()) {
      peers.add(RaftPeer.newBuilder().setId("n" + (peers.size() + 1)).setAddress(address).build());
    }
    // Derive the group ID from the data directory, so that each run in this process has a unique
    // ID.
    UUID id = UUID.nameUUIDFromBytes(setup.directory().getBytes(StandardCharsets.UTF_8));
    return RaftGroup.valueOf(RaftGroupId.valueOf(id), peers);
  }
}
