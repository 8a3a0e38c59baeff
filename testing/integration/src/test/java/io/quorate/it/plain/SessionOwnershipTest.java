// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the Java protocol reaches only the caller's own sessions. */
@Timeout(180)
@Tag("essential")
final class SessionOwnershipTest {
  private static final byte[] PUT = KvCommand.encode(new KvCommand.Put("a", "1"));

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  @Tag("full")
  void ownerSurvivesARestartFromASnapshot(String backend) throws IOException {
    try (var cluster = protect(cluster(backend, 1)).startAll();
        var ann = connect(cluster, "ann");
        var ben = connect(cluster, "ben")) {
      Session session = ann.log().openSession().join();
      List<byte[]> tickets = new ArrayList<>();
      long index = session.submitRepeatable(PUT, tickets::add).join().index();
      assertProtected(cluster, session.id());

      ann.takeSnapshot(NodeId.of("n1")).join();
      cluster.stop("n1");
      cluster.start("n1");

      assertThat(ann.log().repeat(tickets.getFirst()).join().index()).isEqualTo(index);
      assertProtected(cluster, session.id());

      assertThat(ben.log().repeat(tickets.getFirst()).join().index()).isEqualTo(index);
      assertThat(send(cluster, "n2", CommandKind.SESSION, session.id())).contains("another caller");
      try (Session other = ann.log().openSession().join()) {
        assertProtected(cluster, other.id());
      }
      session.submit(PUT).join();
    }
  }

  @Test
  @Tag("full")
  void allKindsOfSessionSurviveALeaderChange() throws IOException {
    try (var cluster = protect(cluster("raft", 3))) {
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.start(cluster.config(name, credentials(name)));
      }
      String first = cluster.awaitLeader();
      String second = first.equals("n1") ? "n2" : "n1";
      try (var ann = connect(cluster, "ann");
          var plain = PlainClient.to(cluster.node(first)).with("authorization", "Bearer ann")) {
        Session remote = ann.log().openSession().join();
        Session embedded = cluster.node(first).log().openSession().join();
        var token = plain.open();

        ann.transferLeadership(NodeId.of(first), Optional.of(NodeId.of(second))).join();

        remote.submit(PUT).join();
        embedded.submit(PUT).join();
        assertThat(plain.count(token, 1)).isEqualTo(1);
        assertProtected(cluster, remote.id());
        assertProtected(cluster, embedded.id());
        long plainSession = token.getToken().asReadOnlyByteBuffer().getLong(9);
        assertProtected(cluster, plainSession);
        remote.submit(PUT).join();
        embedded.submit(PUT).join();
      }
    }
  }

  @Test
  @Tag("full")
  void clientOutlivesNewRulesAndANewName() throws IOException {
    try (var cluster = cluster("raft", 1).startAll();
        var client = connect(cluster, "ann")) {
      // The last bits of this timeout equal the marker of an owner.
      var options =
          new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofHours(1).plusNanos(45));
      Session withoutOwner = client.log().openSession(options).join();
      cluster.stop("n1");
      protect(cluster).start("n1");
      withoutOwner.submit(PUT).join();
      client.log().submit(PUT).join();

      cluster.stop("n1");
      cluster.set("access.tokens.ann", BearerToken.hashes("unused").getFirst());
      cluster.set("access.tokens.ben", BearerToken.hashes("ann").getFirst()).start("n1");
      withoutOwner.submit(PUT).join();
      client.log().submit(PUT).join();
    }
  }

  @Test
  @Tag("full")
  void replicaWithoutRulesForwardsToALeaderWithRules() {
    try (var cluster = cluster("raft", 3)) {
      var withoutRules = cluster.config("n3");
      cluster.configure("access.operate = [anybody]");
      cluster.start("n1");
      cluster.start("n2");
      cluster.start(withoutRules);
      try (var client = cluster.connect();
          var first = PlainClient.to(cluster.node("n1"));
          var third = PlainClient.to(cluster.node("n3"))) {
        if (cluster.awaitLeader().equals("n3")) {
          client.transferLeadership(NodeId.of("n3"), Optional.of(NodeId.of("n1"))).join();
        }

        assertThat(third.count(first.open(), 1)).isEqualTo(1);
      }
    }
  }

  @Test
  void commandForAFutureSessionIsNotLogged() throws IOException {
    try (var cluster = protect(cluster("raft", 1)).startAll()) {
      cluster.node("n1").log().submit(PUT).join();

      assertThat(send(cluster, "ben", CommandKind.CLOSE_SESSION, 1000)).contains("does not know");
      assertThat(send(cluster, "ben", CommandKind.KEEP_ALIVE, 0)).isEqualTo("done");
    }
  }

  private LocalCluster cluster(String backend, int size) {
    return new LocalCluster(directory, backend, size, KvStateMachine::new);
  }

  private static LocalCluster protect(LocalCluster cluster) {
    for (String name : List.of("ann", "ben", "n1", "n2", "n3")) {
      cluster.set("access.tokens." + name, BearerToken.hashes(name).getFirst());
    }
    return cluster.configure("access { write = [ben, n1, n2, n3], operate = [ann] }");
  }

  private Path tokenFile(String name) throws IOException {
    Path file = directory.resolve(name + ".token");
    return Files.exists(file) ? file : Files.writeString(file, name);
  }

  private Map<String, String> credentials(String name) throws IOException {
    return Map.of("grpc.token-file", tokenFile(name).toString());
  }

  private QuorateClient connect(LocalCluster cluster, String name) throws IOException {
    return QuorateClient.connect(GroupConfig.load(cluster.configFile(), credentials(name)));
  }

  private void assertProtected(LocalCluster cluster, long session) throws IOException {
    for (CommandKind kind : CommandKind.values()) {
      if (kind.usesSession()) {
        assertThat(send(cluster, "ben", kind, session)).as("%s", kind).contains("another caller");
      }
    }
  }

  /** Sends one command to the leader, and returns "done" or the error. */
  private String send(LocalCluster cluster, String caller, CommandKind kind, long session)
      throws IOException {
    var leader = cluster.node(cluster.awaitLeader());
    var token = new BearerToken(tokenFile(caller), false);
    var config =
        new ClientConfig(
            EventLoops.of(ProcessResources.SHARED),
            leader.config().group(),
            null,
            token,
            TransportLimits.DEFAULT,
            false);
    boolean renews = kind == CommandKind.KEEP_ALIVE;
    byte[] payload = renews ? KeepAliveCommand.encode(new long[] {0, session}, 2) : PUT;
    var text = new CompletableFuture<String>();
    var reply =
        ReplyUtils.sink(_ -> text.complete("done"), refusal -> text.complete(refusal.text()));
    try (var gateway = new GrpcGateway(config, Endpoint.parse(leader.address().toString()), null)) {
      gateway.submit(SubmitRequest.of(kind, renews ? 0 : session, 1, 1, payload), reply, 0);
      gateway.flush();
      return Await.value(text);
    }
  }
}
