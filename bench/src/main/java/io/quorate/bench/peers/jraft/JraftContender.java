// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.remoting.CustomSerializerManager;
import com.alipay.remoting.log.BoltLoggerFactory;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.ConnectionPool;
import io.quorate.bench.compare.Contender;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.compare.Replica;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.bench.peers.LibraryReplica;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * SOFAJRaft with its own RPC (Bolt) and its RocksDB log, which syncs by default.
 *
 * <p>Batches are larger than the default, as the user guide suggests for high throughput. The RPC
 * server's queue is longer, because the default queue rejects calls when a thousand are
 * outstanding. Calls are sent as plain bytes. RocksDB is the version that Quorate uses.
 */
public final class JraftContender implements Contender {
  private static final String QUEUE = "bolt.tp.queue";
  private static final int QUEUE_CALLS_MAX = 16_384;

  static {
    muteBolt();
    System.setProperty(QUEUE, Integer.toString(QUEUE_CALLS_MAX));
    CustomSerializerManager.registerCustomSerializer(
        RpcMessage.class.getName(), new MessageSerializer());
  }

  /**
   * Prevents Bolt, the RPC library of SOFAJRaft, from creating log files in the home directory.
   * Also suppresses the notice that Bolt prints when its logging is disabled.
   */
  private static void muteBolt() {
    System.setProperty("sofa.middleware.log.disable", "true");
    System.setProperty("sofa.middleware.log.internal.level", "ERROR");
    PrintStream out = System.out;
    PrintStream err = System.err;
    PrintStream discard =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    System.setOut(discard);
    System.setErr(discard);
    try {
      BoltLoggerFactory.getLogger(JraftContender.class).debug("muted");
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return new ContenderDescription(
        setup.durability(),
        "SOFAJRaft "
            + Contender.version(Node.class)
            + ", election timeout "
            + new NodeOptions().getElectionTimeoutMs()
            + " ms (its default), linearizable reads by read index, RPC queue of "
            + QUEUE_CALLS_MAX
            + " calls (600 by default), same RocksDB version as Quorate, no retries of"
            + " indeterminate calls, applyBatch "
            + applyBatch(setup)
            + " (32 by default), plain-byte requests handled on the network thread, no snapshots");
  }

  private static int applyBatch(ClusterUnderTestConfig setup) {
    return Math.max(new RaftOptions().getApplyBatch(), setup.clients());
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    Path directory = Path.of(setup.directory(), "n" + node);
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create " + directory, e);
    }
    BenchmarkStateMachine counters = setup.machine();
    CounterStateMachine machine = new CounterStateMachine(counters);
    NodeOptions options = new NodeOptions();
    options.setFsm(machine);
    options.setLogUri(directory.resolve("log").toString());
    options.setRaftMetaUri(directory.resolve("meta").toString());
    options.getRaftOptions().setSync(setup.synced());
    options.getRaftOptions().setApplyBatch(applyBatch(setup));
    options.setInitialConf(new Configuration(peers(setup)));
    RaftGroupService service =
        new RaftGroupService(group(setup), peers(setup).get(node - 1), options);
    service.getRpcServer().registerProcessor(new RequestProcessor(service::getRaftNode, counters));
    Node raft = service.start();
    if (raft == null) {
      throw new RunFailedException("failed to start SOFAJRaft replica n" + node);
    }
    return new LibraryReplica(
        counters,
        () -> new Replica.Status(raft.isLeader(false), 0, machine.applied()),
        () -> {
          // A leader that shuts down while connected would ask a follower to start an election.
          service.getRpcServer().shutdown();
          ((NodeImpl) raft).getRpcService().shutdown();
        },
        () -> stop(service));
  }

  private static void stop(RaftGroupService service) throws InterruptedException {
    try {
      service.shutdown();
    } catch (RejectedExecutionException e) {
      // The first shutdown tried to transfer leadership over the closed connections. The node has
      // now stepped down, so a second shutdown skips the transfer.
      service.shutdown();
    }
    service.join();
  }

  /**
   * Returns a unique group name for each run, because SOFAJRaft's node registry is process-wide.
   */
  private static String group(ClusterUnderTestConfig setup) {
    return "compare" + Integer.toHexString(setup.directory().hashCode());
  }

  private static List<PeerId> peers(ClusterUnderTestConfig setup) {
    return setup.addresses().stream().map(PeerId::parsePeer).toList();
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    return new ConnectionPool(setup.connectionsOr(1), () -> newClient(setup));
  }

  private static LoadClient newClient(ClusterUnderTestConfig setup) {
    RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
    client.init(new RpcOptions());
    List<Endpoint> members = peers(setup).stream().map(PeerId::getEndpoint).toList();
    return new JraftLoadClient(client, members);
  }
}
