// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.port.Transport;
import io.quorate.grpc.TestCertificates;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.AccessRules;
import io.quorate.sim.contract.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a client certificate signed by the group's CA cannot impersonate a replica. */
@Tag("full")
final class PeerAuthenticationTest {
  private static TlsFiles node;
  private static TlsFiles client;
  private static TlsFiles named;

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  @BeforeAll
  static void makeCertificates(@TempDir Path directory) throws Exception {
    TestCertificates certificates = new TestCertificates(directory);
    node = certificates.issue("node", "authority", false, "-1d", 90);
    client = certificates.issueTo("ann", "authority");
    named = certificates.issueTo("a", "authority");
  }

  private static Change with(TlsFiles tls, boolean namedPeers) {
    return with(tls, new AccessRules(Map.of(), Map.of(), AccessLevel.NONE, namedPeers));
  }

  private static Change with(TlsFiles tls, AccessRules rules) {
    return c -> {
      c.tls = tls;
      c.access = new AccessControl(() -> rules);
    };
  }

  /**
   * Connects replica A to B with the given certificate. An empty {@code refusal} expects success.
   */
  private void connect(TlsFiles ofA, boolean namedPeers, String refusal) {
    group.bindTls(A, ofA);
    group.bindTls(B, node);
    TestReplica b = group.startReplica(B, with(node, namedPeers));
    TestReplica a = group.startReplica(A, with(ofA, namedPeers));
    if (refusal.isEmpty()) {
      a.awaitConnected(B);
      return;
    }
    assertThat(a.awaitProblem(B).text()).isEqualTo(refusal);
    assertThat(b.transport.isConnected(A)).isFalse();
  }

  @Test
  void rejectsCertificateWithoutNodeNameOrHost() {
    connect(
        client,
        true,
        "b rejected this node: the peer claims to be a, but its certificate is for ann, urn:ann."
            + " Use a certificate for a, or one for 127.0.0.1 with the common name of the other"
            + " replicas, or add its name to quorate.access.operate");
  }

  @Test
  void rejectsUnknownPeerUntilMemberConfirmsIt() {
    NodeId ann = NodeId.of("ann");
    group.bindTls(A, node);
    group.bindTls(B, node);
    TestReplica a = group.createReplica(A, with(node, true));
    TestReplica b = group.createReplica(B, with(node, true));
    group.bindTls(ann, client);
    TestReplica unknown = group.createReplica(ann, with(client, true));

    unknown.handshakeState = new byte[] {1};
    a.start();
    b.start();
    unknown.start();
    assertThat(unknown.awaitProblem(B).text()).contains("ann is not a member");
    assertThat(b.transport.isConnected(ann)).isFalse();

    // Notify only replica A of the new member, to simulate that B is lagging.
    List<Member> all = new ArrayList<>();
    group.members.forEach((id, at) -> all.add(new Member(id, Part.VOTER, at.toString(), null)));
    a.transport.members(all);

    b.awaitConnected(ann);
  }

  /**
   * A new member whose certificate has operator access is accepted without confirmation by another
   * member. Here A is down, and B has missed the change that added the member "ann".
   */
  @Test
  void acceptsNewMemberWithOperatorAccess() {
    NodeId ann = NodeId.of("ann");
    group.bindTls(A, node);
    group.bindTls(B, node);
    List<Member> old = new ArrayList<>();
    group.members.forEach((id, at) -> old.add(new Member(id, Part.VOTER, at.toString(), null)));
    group.servers.get(A).close();
    group.bindTls(ann, client);
    AccessRules rules =
        new AccessRules(Map.of(), Map.of("ann", AccessLevel.OPERATE), AccessLevel.NONE, true);
    TestReplica b = group.createReplica(B, with(node, rules));
    b.transport.members(old);
    TestReplica added = group.createReplica(ann, with(client, true));

    added.handshakeState = new byte[] {1};
    b.start();
    added.start();

    Await.until(
        "replica b has accepted or rejected the peer",
        () -> added.transport.isConnected(B) || added.transport.peerProblems().containsKey(B));

    assertThat(added.transport.peerProblems()).doesNotContainKey(B);
  }

  @Test
  void rejectsDuplicatePeerBeforeProcessingItsHandshake() {
    group.bind(A, B);
    TestReplica original = group.startReplica(A);
    TestReplica b = group.startReplica(B);
    original.awaitConnected(B);
    List<NodeId> before = List.copyOf(b.handshakes); // Both may have dialed.
    TestReplica clone = group.startReplica(A);

    assertThat(clone.awaitProblem(B).text())
        .contains("another process with the name a is already connected to b");
    assertThat(b.handshakes).isEqualTo(before);
  }

  @Test
  void answersDuplicatePeerThatTheReplicaRejects() {
    group.bind(A, B);
    group.startReplica(A);
    TestReplica b = group.startReplica(B);
    b.awaitConnected(A);
    b.rejection = new Transport.Rejection("a has another directory", false);
    List<NodeId> before = List.copyOf(b.handshakes); // Both may have dialed.
    TestReplica old = group.startReplica(A);

    Await.until("the old machine has an answer", () -> old.handshakes.contains(B));
    old.awaitProblem(B, problem -> problem.text().contains("another directory"));
    assertThat(b.handshakes).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptsCertificateWithNodeNameOrHost(boolean byName) {
    connect(byName ? named : node, true, "");
  }

  @Test
  void acceptsAnySignedCertificateWithoutNameCheck() {
    connect(client, false, "");
  }
}
