// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static io.quorate.it.plain.PlainClient.assertStatus;
import static io.quorate.it.plain.PlainClient.get;
import static io.quorate.it.plain.PlainClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.proto.CompareAndSetRequest;
import io.quorate.grpc.proto.DeleteRequest;
import io.quorate.grpc.proto.Session;
import io.quorate.grpc.proto.SubmitRequest;
import io.quorate.grpc.proto.WatchRequest;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class PlainAccessTest {
  @TempDir private Path directory;

  /** Configures a group in which each token equals its name. */
  private LocalCluster store(int size) {
    var cluster = new LocalCluster(directory, "raft", size, KvStateMachine::new);
    for (String name : List.of("ann", "ben", "viewer", "replica")) {
      cluster.set("access.tokens." + name, BearerToken.hashes(name).getFirst());
    }
    return cluster.configure("access { read = [viewer], write = [ann, ben], operate = [replica] }");
  }

  private static PlainClient as(String token, PlainClient client) {
    return client.with("authorization", "Bearer " + token);
  }

  @Test
  void followerChecksTokensBeforeForwarding() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "replica");
    try (var cluster = store(3).set("grpc.token-file", token).startAll();
        var client = PlainClient.toFollower(cluster)) {
      assertRights(as("ann", client), as("ben", client), as("viewer", client));
      assertStatus(Code.UNAUTHENTICATED, "Bearer", () -> client.kv().get(get("a")));
      assertStatus(
          Code.UNAUTHENTICATED,
          "Bearer",
          () -> as("wrong", client).log().watch(WatchRequest.getDefaultInstance()).next());
    }
  }

  @Test
  @Tag("full")
  void followerChecksCertificatesBeforeForwarding() throws IOException {
    issue("ca");
    for (String name : List.of("node", "ann", "ben", "viewer")) {
      String alternative = name.equals("node") ? "IP:127.0.0.1" : "DNS:" + name;
      issue(name, "-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "subjectAltName=" + alternative);
    }
    try (var cluster =
        store(3)
            .set("tls.authority", file("ca.pem"))
            .set("tls.certificate", file("node.pem"))
            .set("tls.key", file("node.key"))
            .startAll()) {
      QuorateNode follower = cluster.node(cluster.awaitLeader().equals("n1") ? "n2" : "n1");
      try (var ann = connect(follower, "ann");
          var ben = connect(follower, "ben");
          var viewer = connect(follower, "viewer")) {
        assertRights(ann, ben, viewer);
      }
    }
  }

  private static void assertRights(PlainClient ann, PlainClient ben, PlainClient viewer) {
    Session session = ann.open();
    assertStatus(Code.PERMISSION_DENIED, "another caller", () -> ben.count(session, 1));
    assertStatus(Code.PERMISSION_DENIED, "another caller", () -> ben.log().closeSession(session));
    List<Runnable> writes =
        List.of(
            viewer::open,
            () -> viewer.count(session, 1),
            () -> viewer.log().closeSession(session),
            () -> viewer.log().submit(SubmitRequest.getDefaultInstance()),
            () -> viewer.kv().put(put("a", "1")),
            () -> viewer.kv().delete(DeleteRequest.getDefaultInstance()),
            () -> viewer.kv().compareAndSet(CompareAndSetRequest.getDefaultInstance()));
    writes.forEach(
        write -> assertStatus(Code.PERMISSION_DENIED, "viewer is not authorized", write));
    assertThat(ann.count(session, 1)).isEqualTo(1);
    assertThat(viewer.kv().get(get("visits")).getItem().getValue()).isEqualTo("1");
  }

  @Test
  @Tag("full")
  void followerWithoutCredentialsNamesTheSetting() {
    try (var cluster = store(3).startAll();
        var client = PlainClient.toFollower(cluster)) {
      assertStatus(Code.PERMISSION_DENIED, "this replica may not forward", as("ann", client)::open);
    }
  }

  @Test
  @Tag("slow")
  void revokingAPermissionEndsAWatch() {
    try (var cluster = store(1);
        var client = PlainClient.to(cluster.start("n1"))) {
      as("ann", client).kv().put(put("a", "1"));
      var events =
          as("viewer", client).log().watch(WatchRequest.newBuilder().setFromIndex(1).build());
      events.next();
      cluster.configure("access.read = [ben]");
      assertStatus(Code.PERMISSION_DENIED, "viewer", events::next);
    }
  }

  @Test
  void wellFormedTokenDoesNotReachAnotherSession() {
    try (var cluster = new LocalCluster(directory, "raft", 1, KvStateMachine::new);
        var client = PlainClient.to(cluster.start("n1"));
        var other = cluster.node("n1").log().openSession().join()) {
      // Replace the session id and recompute the hash. See SessionToken for the layout.
      ByteBuffer token = ByteBuffer.wrap(client.open().getToken().toByteArray());
      token.putLong(9, other.id()).putLong(33, 0);
      var hash =
          Hashing.sha256().newHasher().putInt(token.capacity()).putBytes(token.array()).hash();
      token.put(33, hash.asBytes(), 0, Long.BYTES);
      Session edited = Session.newBuilder().setToken(ByteString.copyFrom(token)).build();

      assertStatus(Code.FAILED_PRECONDITION, "new session", () -> client.count(edited, 1));
      client.log().closeSession(edited);
      other.submit(KvCommand.encode(new KvCommand.Put("a", "1"))).join();
      assertThat(client.kv().get(get("a")).hasItem()).isTrue();
    }
  }

  private void issue(String name, String... options) {
    TestProcess.command("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes")
        .arguments("-subj", "/CN=" + name, "-keyout", name + ".key", "-out", name + ".pem")
        .arguments(options)
        .directory(directory)
        .run();
  }

  private PlainClient connect(QuorateNode node, String name) throws IOException {
    return PlainClient.to(
        node.address().toString(),
        TlsChannelCredentials.newBuilder()
            .trustManager(file("ca.pem"))
            .keyManager(file(name + ".pem"), file(name + ".key"))
            .build());
  }

  private File file(String name) {
    return directory.resolve(name).toFile();
  }
}
