// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static io.quorate.grpc.TestConfig.ORDERS;
import static io.quorate.grpc.TestNetwork.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestCertificates;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests access control on a real server, with tokens, certificates and anonymous clients. */
@Tag("full")
@Tag("essential")
final class AccessControlTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static TlsFiles node;
  private static TlsFiles ann;
  private static TlsFiles expired;

  @AutoClose private final TestNetwork network = new TestNetwork();

  @TempDir private Path directory;

  @BeforeAll
  static void makeCertificates(@TempDir Path common) throws Exception {
    TestCertificates certificates = new TestCertificates(common);
    node = certificates.issue("node", "authority", false, "-1d", 90);
    expired = certificates.issue("late", "authority", false, "-3d", 1);
    ann = certificates.issueTo("ann", "authority");
  }

  private static AccessRules rules(Map<String, String> tokens, Map<String, AccessLevel> rights) {
    Map<String, String> byHash = new HashMap<>();
    tokens.forEach((token, name) -> byHash.put(BearerToken.hashes(token).get(0), name));
    return new AccessRules(byHash, rights, AccessLevel.NONE, true);
  }

  private GrpcServer serve(Supplier<AccessRules> rules, @Nullable TlsFiles tls) {
    var config = new TestConfig().with(c -> c.access = new AccessControl(rules), c -> c.tls = tls);
    config.members.put(config.self, new Endpoint("127.0.0.1", 7101));
    GrpcServer server = network.own(new GrpcServer(config.server(), Duration.ofMillis(20)));
    server.serveClients(new EchoRequestHandler());
    return server;
  }

  private GrpcGateway connect(
      GrpcServer server, @Nullable TlsFiles tls, @Nullable BearerToken token) {
    return network.connect(server.endpoint(), c -> c.tls = tls, c -> c.token = token);
  }

  private BearerToken token(String token) throws IOException {
    Path file = directory.resolve("token");
    Files.writeString(file, token + "\n");
    return new BearerToken(file, false);
  }

  /** Makes a call and returns its refusal, or null if it succeeded. */
  private static @Nullable Refusal outcome(GrpcGateway gateway, Call call) {
    var ended = new CompletableFuture<@Nullable Refusal>();
    call.invoke(gateway, ReplyUtils.sink(_ -> ended.complete(null), ended::complete));
    gateway.flush();
    return Await.value(ended.thenApply(Optional::ofNullable)).orElse(null);
  }

  private interface Call {
    void invoke(Gateway gateway, Gateway.ReplySink sink);
  }

  private static final Call READ =
      (gateway, sink) -> gateway.read(ReadConsistency.LINEARIZABLE, new byte[1], sink, 1);
  private static final Call EVENTS =
      (gateway, sink) -> gateway.ask(Gateway.Subject.EVENTS, new byte[1], sink, 1);
  private static final Call WRITE =
      (gateway, sink) ->
          gateway.submit(SubmitRequest.of(CommandKind.PLAIN, new byte[] {7}), sink, 1);
  private static final Call TRANSFER =
      (gateway, sink) -> gateway.admin(new AdminCommand.TransferLeadership(null), sink, 1);
  private static final Call BACKUP =
      (gateway, sink) -> gateway.ask(Gateway.Subject.SNAPSHOTS, new byte[1], sink, 1);

  /** Tries each kind of call and returns the highest access level granted to the client. */
  private AccessLevel grantedLevel(
      GrpcServer server, @Nullable TlsFiles tls, @Nullable BearerToken token) {
    try (GrpcGateway gateway = connect(server, tls, token)) {
      boolean reads = outcome(gateway, READ) == null;
      boolean writes = outcome(gateway, WRITE) == null;
      boolean operates = outcome(gateway, TRANSFER) == null;
      assertThat(outcome(gateway, EVENTS) == null).as("events").isEqualTo(reads);
      assertThat(outcome(gateway, BACKUP) == null).as("backups").isEqualTo(operates);
      assertThat(outcome(gateway, SWITCH_STATUS) == null).as("switch").isEqualTo(operates);
      boolean status =
          new GrpcStatusClient(TestConfig.LOOPS, tls, ORDERS, token, null)
              .fetchReport(server.endpoint(), TIMEOUT)
              .handle((report, failure) -> failure == null)
              .join();
      assertThat(status).as("status").isEqualTo(reads);
      return operates
          ? AccessLevel.OPERATE
          : writes ? AccessLevel.WRITE : reads ? AccessLevel.READ : AccessLevel.NONE;
    }
  }

  @Test
  void tokenGrantsItsLevelAndLowerOnes() throws Exception {
    AccessRules rules =
        rules(
            Map.of("r-1", "dashboard", "w-1", "shop", "o-1", "ann", "x-1", "nobody"),
            Map.of(
                "dashboard",
                AccessLevel.READ,
                "shop",
                AccessLevel.WRITE,
                "ann",
                AccessLevel.OPERATE));
    GrpcServer server = serve(() -> rules, null);
    assertThat(grantedLevel(server, null, token("r-1"))).isEqualTo(AccessLevel.READ);
    assertThat(grantedLevel(server, null, token("w-1"))).isEqualTo(AccessLevel.WRITE);
    assertThat(grantedLevel(server, null, token("o-1"))).isEqualTo(AccessLevel.OPERATE);
    assertThat(grantedLevel(server, null, token("x-1")))
        .as("token without rights")
        .isEqualTo(AccessLevel.NONE);
    assertThat(grantedLevel(server, null, token("guess")))
        .as("unknown")
        .isEqualTo(AccessLevel.NONE);
    assertThat(grantedLevel(server, null, null)).as("no token").isEqualTo(AccessLevel.NONE);
  }

  @Test
  void sharedConnectionKeepsTheRulesOfEachGroupAndTheTokenOfEachClient() throws Exception {
    GroupId stock = GroupId.of("stock");
    AccessRules rules = rules(Map.of("r-1", "dashboard"), Map.of("dashboard", AccessLevel.READ));
    GrpcServer server = serve(() -> rules, null);
    network.serve(
        new EchoRequestHandler(),
        c -> c.group = stock,
        c -> c.listen = ListenAddress.of(server.endpoint()));
    BearerToken reader = token("r-1");
    GrpcGateway first =
        network.gateway(server.endpoint(), c -> c.group = stock, c -> c.token = reader);
    assertThat(outcome(first, TRANSFER)).isNull();

    assertThat(grantedLevel(server, null, token("r-1"))).isEqualTo(AccessLevel.READ);
    assertThat(first.sharedConnection()).isNotNull();
    assertThat(grantedLevel(server, null, token("replaced"))).isEqualTo(AccessLevel.NONE);
    assertThat(grantedLevel(server, null, null)).isEqualTo(AccessLevel.NONE);
  }

  @Test
  void sharedTlsConnectionKeepsTheCertificateOfEachClient() {
    AccessRules rules = rules(Map.of(), Map.of("ann", AccessLevel.WRITE));
    GrpcServer server = serve(() -> rules, node);
    GrpcGateway first = network.gateway(server.endpoint(), c -> c.group = null, c -> c.tls = ann);
    assertThat(outcome(first, WRITE)).isNull();

    assertThat(grantedLevel(server, ann, null)).isEqualTo(AccessLevel.WRITE);
    assertThat(first.sharedConnection()).isNotNull();
    assertThat(grantedLevel(server, node, null)).isEqualTo(AccessLevel.OPERATE);
  }

  @Test
  void refusalNamesCallerOperationAndSetting() throws Exception {
    AccessRules rules = rules(Map.of("r-1", "dashboard"), Map.of("dashboard", AccessLevel.READ));
    GrpcServer server = serve(() -> rules, null);
    assertThat(refusal(server, token("r-1"), WRITE))
        .isEqualTo(
            "dashboard is not authorized to write to group orders. Add this name to"
                + " quorate.access.write");
    assertThat(refusal(server, token("r-1"), TRANSFER))
        .isEqualTo(
            "dashboard is not authorized to operate group orders. Add this name to"
                + " quorate.access.operate");
    assertThat(refusal(server, token("guess"), READ))
        .isEqualTo(
            "a client with an unknown token is not authorized to read from group orders. Add the"
                + " token's SHA-256 hash to quorate.access.tokens");
    assertThat(refusal(server, null, WRITE))
        .startsWith(
            "a client without a token is not authorized to write to group orders. Pass a token");
  }

  private String refusal(GrpcServer server, @Nullable BearerToken token, Call call) {
    try (GrpcGateway gateway = connect(server, null, token)) {
      Refusal refusal = outcome(gateway, call);
      assertThat(refusal).isNotNull();
      assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_AUTHORIZED);
      assertThat(refusal.code().outcome()).isEqualTo(Outcome.NOT_APPLIED);
      return refusal.text();
    }
  }

  @Test
  void revocationAppliesToOpenConnections() throws Exception {
    AccessRules first = rules(Map.of("w-1", "shop"), Map.of("shop", AccessLevel.WRITE));
    AtomicReference<AccessRules> settings = new AtomicReference<>(first);
    GrpcServer server = serve(settings::get, null);
    GrpcGateway gateway = connect(server, null, token("w-1"));
    assertThat(outcome(gateway, WRITE)).isNull();
    settings.set(rules(Map.of("w-2", "shop"), Map.of("shop", AccessLevel.WRITE)));
    Await.until("the old token is rejected", () -> outcome(gateway, WRITE) != null);
    assertThat(gateway.connected()).isTrue();
    settings.set(first);
    Await.until("the old token is accepted again", () -> outcome(gateway, WRITE) == null);
  }

  @Test
  void identifiesClientsByNameAndReplicasByHost() {
    for (String name : new String[] {"ann", "urn:ann"}) {
      AccessRules rules = rules(Map.of(), Map.of(name, AccessLevel.WRITE));
      try (GrpcServer server = serve(() -> rules, node)) {
        assertThat(grantedLevel(server, ann, null)).as(name).isEqualTo(AccessLevel.WRITE);
        assertThat(grantedLevel(server, node, null)).as("a replica").isEqualTo(AccessLevel.OPERATE);
      }
    }
    AccessRules others = rules(Map.of(), Map.of("ben", AccessLevel.WRITE));
    GrpcServer server = serve(() -> others, node);
    assertThat(grantedLevel(server, ann, null)).isEqualTo(AccessLevel.NONE);
  }

  @Test
  void rejectsExpiredCertificate() {
    AccessRules rules = rules(Map.of(), Map.of("late", AccessLevel.OPERATE));
    GrpcServer server = serve(() -> rules, node);
    assertThat(Await.failure(status(expired, server.endpoint())))
        .hasMessageContaining("late.crt expired at 20");
  }

  @Test
  void acceptsTokenOverTlsWithoutClientCertificate() throws Exception {
    AccessRules rules = rules(Map.of("w-1", "shop"), Map.of("shop", AccessLevel.WRITE));
    TlsFiles trusting = new TlsFiles(Path.of(""), Path.of(""), node.trusted(), false);
    GrpcServer server = serve(() -> rules, node);
    assertThat(grantedLevel(server, trusting, token("w-1"))).isEqualTo(AccessLevel.WRITE);
    assertThat(grantedLevel(server, trusting, null)).isEqualTo(AccessLevel.NONE);
  }

  @Test
  void appliesDefaultAccessLevel() {
    AccessRules rules = new AccessRules(Map.of(), Map.of(), AccessLevel.READ, true);
    try (GrpcServer server = serve(() -> rules, null)) {
      assertThat(grantedLevel(server, null, null)).isEqualTo(AccessLevel.READ);
    }
    GrpcServer server = serve(() -> AccessRules.OPEN, null);
    assertThat(grantedLevel(server, null, null)).isEqualTo(AccessLevel.OPERATE);
  }

  private static final Call SWITCH_STATUS = switchCall(new BackendSwitchRequest.Status());
  private static final Call ANNOUNCE =
      switchCall(new BackendSwitchRequest.Announce(NodeId.of("n2")));
  private static final Call SWITCH_CHECK =
      switchCall(
          new BackendSwitchRequest.Check(new BackendSpec("raft", ""), Configuration.UNKNOWN));

  private static Call switchCall(BackendSwitchRequest request) {
    return (gateway, sink) -> gateway.ask(Gateway.Subject.SWITCH, request.encode(), sink, 1);
  }

  private List<Call> allowedAsReplica(GrpcServer server, @Nullable TlsFiles tls) {
    try (GrpcGateway gateway =
        network.connect(server.endpoint(), c -> c.tls = tls, c -> c.replica = true)) {
      return Stream.of(SWITCH_STATUS, ANNOUNCE, SWITCH_CHECK, BACKUP, READ, WRITE, TRANSFER)
          .filter(call -> outcome(gateway, call) == null)
          .toList();
    }
  }

  @Test
  void replicaWithoutATokenCanFollowASwitch() {
    GrpcServer server = serve(() -> rules(Map.of(), Map.of()), null);
    assertThat(allowedAsReplica(server, null)).containsExactly(SWITCH_STATUS, ANNOUNCE);

    server.serveLaggingReplicas(new TreeMap<>());

    assertThat(allowedAsReplica(server, null)).containsExactly(SWITCH_STATUS, ANNOUNCE, BACKUP);
    assertThat(grantedLevel(server, null, null)).isEqualTo(AccessLevel.NONE);
  }

  @Test
  void followingASwitchOverTlsRequiresACertificate() {
    AccessRules anyPeer = new AccessRules(Map.of(), Map.of(), AccessLevel.NONE, false);
    TlsFiles trusting = new TlsFiles(Path.of(""), Path.of(""), node.trusted(), false);
    GrpcServer server = serve(() -> anyPeer, node);
    server.serveLaggingReplicas(new TreeMap<>());

    assertThat(allowedAsReplica(server, ann)).containsExactly(SWITCH_STATUS, ANNOUNCE, BACKUP);
    assertThat(allowedAsReplica(server, trusting)).isEmpty();
  }

  @Test
  void namedPeersMustBeKnownToFollowASwitch() {
    GrpcServer server = serve(() -> rules(Map.of(), Map.of()), node);
    server.serveLaggingReplicas(new TreeMap<>());
    assertThat(allowedAsReplica(server, node)).contains(SWITCH_STATUS, BACKUP);
    assertThat(allowedAsReplica(server, ann)).isEmpty();

    server.serveLaggingReplicas(new TreeMap<>(Map.of(NodeId.of("ann"), server.endpoint())));
    assertThat(allowedAsReplica(server, ann)).containsExactly(SWITCH_STATUS, ANNOUNCE, BACKUP);
  }
}
