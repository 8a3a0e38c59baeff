// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package released;

import com.google.inject.Guice;
import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoragePlugin;
import io.quorate.node.plugin.TransportPlugin;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * A sample application that tests binary compatibility. It uses a release's state machine, client, session and read APIs. It also defines backend, transport and storage plug-ins, which delegate to the built-in ones and implement only the methods that the release required.
 * <p>The program is compiled once against the jars of the release. Tests then run it, without recompiling, against the current jars.
 */
public final class Ledger implements TypedStateMachine<String, Long, String> {
  private final TreeMap<String, Long> accounts = new TreeMap<>();
  private long sum;

  private static final Codec<String> TEXT =
      new Codec<>() {
        @Override
        public byte[] encode(String value) {
          return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
          return new String(bytes, StandardCharsets.UTF_8);
        }
      };

  private static final Codec<Long> NUMBER =
      new Codec<>() {
        @Override
        public byte[] encode(Long value) {
          return TEXT.encode(value.toString());
        }

        @Override
        public Long decode(byte[] bytes) {
          return Long.valueOf(TEXT.decode(bytes));
        }
      };

  @Override
  public String name() {
    return "ledger";
  }

  @Override
  public int version() {
    return 2;
  }

  @Override
  public Codec<String> commands() {
    return TEXT;
  }

  @Override
  public Codec<Long> results() {
    return NUMBER;
  }

  @Override
  public Codec<String> queries() {
    return TEXT;
  }

  /**
 * Applies a command of the form {@code account amount}. Rejects it if the balance would become negative.
 */
  @Override
  public Long applyTyped(String command, ApplyContext context) {
    check(context.index() > 0 && context.epoch() > 0 && context.timeNanos() > 0, "no context");
    check(context.random().nextInt(10) < 10, "no randomness");
    String[] parts = command.split(" ");
    long amount = Long.parseLong(parts[1]);
    long after = accounts.getOrDefault(parts[0], 0L) + amount;
    if (after < 0) {
      throw new IllegalStateException("not enough in " + parts[0]);
    }
    accounts.put(parts[0], after);
    sum += amount;
    return after;
  }

  @Override
  public Long queryTyped(String account) {
    return accounts.getOrDefault(account, 0L);
  }

  @Override
  public byte[] digest() {
    return NUMBER.encode(sum);
  }

  @Override
  public SnapshotSource capture() {
    TreeMap<String, Long> captured = new TreeMap<>(accounts);
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(captured.size());
      for (Map.Entry<String, Long> each : captured.entrySet()) {
        data.writeUTF(each.getKey());
        data.writeLong(each.getValue());
      }
      data.flush();
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    check(version == 2, "a snapshot of version " + version);
    accounts.clear();
    sum = 0;
    DataInputStream data = new DataInputStream(in);
    for (int left = data.readInt(); left > 0; left--) {
      String account = data.readUTF();
      long amount = data.readLong();
      accounts.put(account, amount);
      sum += amount;
    }
  }

  private static void check(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }

  /**
 * Runs a three-replica group twice with the given configuration file. The second run reuses the data of the first.
 */
  public static void main(String[] args) throws IOException {
    Path file = Path.of(args[0]);
    try {
      QuorateConfig.parse("quorate { group = x }", NodeId.of("n1"));
      throw new AssertionError("half a configuration was taken");
    } catch (ConfigurationException e) {
      check(e.getMessage().contains("backend"), e.getMessage());
    }
    for (int run = 1; run <= 2; run++) {
      List<QuorateNode> nodes = new ArrayList<>();
      for (NodeId node : List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"))) {
        QuorateConfig config = QuorateConfig.load(file, node, Map.of("snapshot.keep", "1"));
        nodes.add(QuorateNode.start(config, new Ledger()));
      }
      use(nodes, run);
      nodes.forEach(QuorateNode::close);
    }
    System.out.println("the program is content");
    System.out.flush();
  }

  private static void use(List<QuorateNode> nodes, int run) {
    QuorateNode first = nodes.get(0);
    ClientOptions patient =
        new ClientOptions(
            Duration.ofSeconds(60),
            Duration.ofSeconds(2),
            Duration.ofMillis(2),
            Duration.ofMillis(100),
            64);
    try (QuorateClient client = QuorateClient.connect(first.config().groupConfig(), patient)) {
      ReplicatedLog log = client.log();
      Receipt last;
      try (Session session =
          log.openSession(
                  new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofMinutes(1)))
              .join()) {
        session.submit(TEXT.encode("rent 5")).join();
        last = session.submit(TEXT.encode("rent 2")).join();
        check(NUMBER.decode(last.result()) == 7L * run, "result " + TEXT.decode(last.result()));
        check(last.index() > 0 && last.epoch() > 0 && session.id() > 0, "receipt " + last);
        check(
            failure(() -> session.submit(TEXT.encode("rent -100")).join()) instanceof CommandFailed,
            "what the state machine refused was no CommandFailed");
        ConsensusException big = failure(() -> session.submit(new byte[2 << 20]).join());
        check(big instanceof CommandTooLarge, "too much was " + big);
        check(big.outcome() == ConsensusException.Outcome.NOT_APPLIED, "outcome " + big.outcome());
      }
      log.submitIdempotent(TEXT.encode("food 0")).join();
      byte[] rent = TEXT.encode("rent");
      for (ReadConsistency each :
          List.of(
              ReadConsistency.LINEARIZABLE,
              ReadConsistency.local(last.index()),
              ReadConsistency.bounded(Duration.ofMinutes(1)))) {
        check(NUMBER.decode(log.read(rent, each).join()) == 7L * run, "read " + each);
      }
      check(
          failure(() -> log.read(rent, ReadConsistency.LEASE).join()) instanceof ReadRefused,
          "a lease read without leases");
      check(NUMBER.decode(first.log().read(rent, ReadConsistency.LINEARIZABLE).join()) == 7L * run, "own log");
      for (QuorateNode node : nodes) {
        node.takeSnapshot().join();
        ReplicaReport report = client.report(node.config().node(), Duration.ofSeconds(10)).join();
        check(report.appliedIndex() > 0, "report " + report);
      }
      for (QuorateNode node : nodes) {
        if (node.status().protocol().role() == Role.LEADER) {
          node.transferLeadership(Optional.empty()).join();
          break;
        }
      }
    }
  }

  private static ConsensusException failure(Runnable call) {
    try {
      call.run();
    } catch (CompletionException e) {
      return (ConsensusException) e.getCause();
    }
    throw new AssertionError("nothing was refused");
  }

  /**
 * Returns the built-in plug-in that a custom plug-in delegates to.
 */
  private static <P> P theirs(Class<P> kind, Class<?> own) {
    return ServiceLoader.load(kind).stream()
        .filter(each -> each.type() != own)
        .map(ServiceLoader.Provider::get)
        .filter(each -> !(each instanceof BackendPlugin backend) || backend.name().equals("raft"))
        .findFirst()
        .orElseThrow();
  }

  private static <T> T bound(Module module, Class<T> type) {
    return Guice.createInjector(module).getInstance(type);
  }

  /**
 * A custom backend plug-in, selected with {@code backend = own-raft}.
 */
  public static final class OwnBackend implements BackendPlugin {
    @Override
    public String name() {
      return "own-raft";
    }

    @Override
    public Module configure(ConfigSection section) {
      check(section.clusterWide().flag("own", true), "no own flag");
      Module module = theirs(BackendPlugin.class, OwnBackend.class).configure(section);
      return binder -> binder.bind(Backend.class).toInstance(new Handed(bound(module, Backend.class)));
    }

    private record Handed(Backend to) implements Backend {
      @Override
      public String name() {
        return "own-raft";
      }

      @Override
      public ReplicaCore core(Seat seat) {
        return to.core(seat);
      }

      @Override
      public MessageCodec codec() {
        return to.codec();
      }
    }
  }

  /**
 * A custom storage plug-in, selected with {@code storage = own-files}.
 */
  public static final class OwnStorage implements StoragePlugin {
    @Override
    public String name() {
      return "own-files";
    }

    @Override
    public Module configure(ConfigSection section) {
      Module module = theirs(StoragePlugin.class, OwnStorage.class).configure(section);
      return binder ->
          binder.bind(StorageEngine.class).toInstance(new Handed(bound(module, StorageEngine.class)));
    }

    private record Handed(StorageEngine to) implements StorageEngine {
      @Override
      public Opened open(Path directory, GroupId group, NodeId node, String backend) {
        check(!Files.isRegularFile(directory), "a file for " + node + " of " + group);
        return new HandedFiles(to.open(directory, group, node, backend));
      }

      @Override
      public boolean inspect(Path directory, PrintWriter out) {
        return to.inspect(directory, out);
      }
    }

    private record HandedFiles(StorageEngine.Opened to, LogStore log, SnapshotStore snapshots)
        implements StorageEngine.Opened {
      HandedFiles(StorageEngine.Opened to) {
        this(to, new HandedLog(to.log()), new HandedSnapshots(to.snapshots()));
      }

      @Override
      public void close() {
        to.close();
      }
    }

    private record HandedLog(LogStore to) implements LogStore {
      @Override
      public DurableState recover(SnapshotRef snapshot, long tailBytesMax) {
        return to.recover(snapshot, tailBytesMax);
      }

      @Override
      public void write(List<DurableWrite> writes) {
        to.write(writes);
      }

      @Override
      public List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
        return to.read(fromSlot, throughSlot, bytesMax);
      }

      @Override
      public long sizeBytes() {
        return to.sizeBytes();
      }

      @Override
      public void close() {
        to.close();
      }
    }

    private record HandedSnapshots(SnapshotStore to) implements SnapshotStore {
      @Override
      public List<SnapshotRef> list() {
        return to.list();
      }

      @Override
      public SnapshotRef save(SnapshotRef draft, Content content) {
        return to.save(draft, content);
      }

      @Override
      public InputStream open(SnapshotRef snapshot) {
        return to.open(snapshot);
      }

      @Override
      public byte[] readChunk(SnapshotRef snapshot, long offset, int bytesMax) {
        return to.readChunk(snapshot, offset, bytesMax);
      }

      @Override
      public long receive(SnapshotRef snapshot, long offset, byte[] bytes) {
        return to.receive(snapshot, offset, bytes);
      }

      @Override
      public void prune(int keep, List<SnapshotRef> pinned) {
        to.prune(keep, pinned);
      }

      @Override
      public void close() {
        to.close();
      }
    }
  }

  /**
 * A custom transport plug-in, selected with {@code transport = own-wire}.
 */
  public static final class OwnTransport implements TransportPlugin {
    @Override
    public String name() {
      return "own-wire";
    }

    @Override
    public Module configure(ConfigSection section, TlsSettings tls) {
      Module module = theirs(TransportPlugin.class, OwnTransport.class).configure(section, tls);
      return binder -> binder.bind(Network.class).toInstance(new Handed(bound(module, Network.class)));
    }

    private record Handed(Network to) implements Network {
      @Override
      public ReplicaEnd open(Place place) {
        check(place.members().containsKey(place.self()), "no member " + place.address());
        return new HandedEnd(
            to.open(
                new Place(
                    place.group(), place.self(), place.members(), place.agreement(), place.codec())));
      }

      @Override
      public RemoteReplica connect(GroupId group, Endpoint address) {
        return to.connect(group, address);
      }
    }

    private record HandedEnd(Network.ReplicaEnd to) implements Network.ReplicaEnd {
      @Override
      public Transport transport() {
        return new HandedTransport(to.transport());
      }

      @Override
      public void serve(ReplicaDoor door) {
        to.serve(door);
      }

      @Override
      public void stopServing() {
        to.stopServing();
      }

      @Override
      public void close() {
        to.close();
      }
    }

    private record HandedTransport(Transport to) implements Transport {
      @Override
      public void start(Listener listener) {
        to.start(listener);
      }

      @Override
      public void send(NodeId node, List<ProtocolMessage> messages) {
        to.send(node, messages);
      }

      @Override
      public void close() {
        to.close();
      }
    }
  }
}
