// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static io.quorate.it.plain.PlainClient.assertStatus;
import static io.quorate.it.plain.PlainClient.get;
import static io.quorate.it.plain.PlainClient.increment;
import static io.quorate.it.plain.PlainClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.proto.CompareAndSetRequest;
import io.quorate.grpc.proto.DeleteRequest;
import io.quorate.grpc.proto.GetRequest;
import io.quorate.grpc.proto.GetResponse;
import io.quorate.grpc.proto.KeyChange;
import io.quorate.grpc.proto.KeyValue;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.LogGrpc;
import io.quorate.grpc.proto.OpenSessionRequest;
import io.quorate.grpc.proto.ReadRequest;
import io.quorate.grpc.proto.ReadResponse;
import io.quorate.grpc.proto.ScanRequest;
import io.quorate.grpc.proto.Session;
import io.quorate.grpc.proto.SubmitRequest;
import io.quorate.grpc.proto.SubmitResponse;
import io.quorate.grpc.proto.WatchKeysRequest;
import io.quorate.grpc.proto.WatchRequest;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
final class PlainServiceTest {
  @TempDir private Path directory;

  private LocalCluster store(String backend, int size) {
    return new LocalCluster(directory, backend, size, KvStateMachine::new);
  }

  @Test
  void groupIdHeaderKeepsACallerInItsGroup() {
    try (var cluster = store("raft", 1).startAll();
        var plain = PlainClient.to(cluster.node("n1"))) {
      var headers = new AtomicReference<Metadata>();
      var capturing =
          plain
              .kv()
              .withInterceptors(
                  MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()));
      var _ = PlainClient.retry(() -> capturing.put(PlainClient.put("k", "v")));
      String name = "quorate-group-id";
      String id = headers.get().get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
      var get = PlainClient.get("k");

      assertThat(id).isEqualTo(cluster.node("n1").status().identity().toString());
      assertThat(plain.with(name, id).kv().get(get).getIndex()).isPositive();
      PlainClient.assertStatus(
          Code.FAILED_PRECONDITION, id, () -> plain.with(name, "4000000000000001").kv().get(get));
      PlainClient.assertStatus(
          Code.INVALID_ARGUMENT, "16 hexadecimal", () -> plain.with(name, "orders").kv().get(get));
    }
  }

  @Test
  void followerServesTheStore() {
    followerServesTheStoreOn("raft");
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos", "s3"})
  void followerServesTheStoreOn(String backend) {
    try (var cluster = store(backend, 3).startAll();
        var client = PlainClient.toFollower(cluster)) {
      var kv = client.kv();
      Session session = client.open();
      long first = kv.put(put("a", "1")).getRevision();
      assertThat(client.count(session, 1)).isEqualTo(1);
      var swap = CompareAndSetRequest.newBuilder().setKey("a").setValue("2");
      assertThat(kv.compareAndSet(swap.build()).getCurrent()).isEqualTo("1");
      long swapped = kv.compareAndSet(swap.setExpected("1").build()).getRevision();
      GetResponse local = kv.get(get("a").toBuilder().setLocalMinIndex(swapped).build());
      assertThat(local.getItem().getValue()).isEqualTo("2");
      assertThat(kv.scan(ScanRequest.getDefaultInstance()).getItemsList())
          .extracting(KeyValue::getKey)
          .containsExactly("a", "visits");
      assertThat(kv.delete(DeleteRequest.newBuilder().setKey("a").build()).getExisted()).isTrue();
      assertThat(kv.get(get("a")).hasItem()).isFalse();
      var changes =
          kv.watch(WatchKeysRequest.newBuilder().setPrefix("a").setFromRevision(first).build());
      assertThat(changes.next().getValue()).isEqualTo("1");
      assertThat(changes.next().getValue()).isEqualTo("2");
      assertThat(changes.next().hasValue()).isFalse();

      cluster.killAll();
      for (QuorateNode node : cluster.startAll().nodes()) {
        try (var other = PlainClient.to(node)) {
          assertThat(other.count(session, 1)).isEqualTo(1);
        }
      }
    }
  }

  @Test
  void quietWatchResumesFromItsProgress() {
    try (var cluster = store("raft", 1).configure("events.retention-count = 2").startAll();
        var client = PlainClient.to(cluster.node("n1"))) {
      var kv = client.kv();
      long seen = kv.put(put("a", "1")).getRevision();
      var request = WatchKeysRequest.newBuilder().setPrefix("a").setProgress(true);
      var quiet = kv.watch(request.setFromRevision(seen + 1).build());
      for (int i = 0; i < 5; i++) {
        long written = kv.put(put("other", "1")).getRevision();
        while (seen < written) {
          var message = quiet.next();
          assertThat(message.getProgress()).isTrue();
          seen = message.getRevision();
        }
      }
      var idle = client.log().watch(WatchRequest.newBuilder().setProgress(true).build()).next();
      assertThat(idle.getProgress()).isTrue();

      long changed = kv.put(put("a", "2")).getRevision();
      assertThat(kv.watch(request.setFromRevision(seen + 1).build()).next().getValue())
          .isEqualTo("2");
      var resumed =
          WatchRequest.newBuilder().setFromIndex(idle.getIndex()).setFromOrdinal(idle.getOrdinal());
      assertThat(client.log().watch(resumed.build()).next().getIndex()).isEqualTo(changed);
    }
  }

  @Test
  void logReportsResultsFailuresAndEvents() {
    try (var cluster = new LocalCluster(directory, "raft", 1, ContractTestStateMachine::new);
        var client = PlainClient.to(cluster.start("n1"))) {
      var log = client.log();
      Session session = client.open();
      SubmitRequest emit = submit(session, 2, "publish a,b");
      SubmitResponse emitted = log.submit(emit);
      assertThat(log.submit(submit(session, 1, "fail x")).getFailure().getMessage())
          .contains("fails on purpose");
      assertThat(log.submit(emit)).isEqualTo(emitted);
      ReadResponse read =
          log.read(ReadRequest.newBuilder().setQuery(ByteString.copyFromUtf8("diary")).build());
      assertThat(read.getResult().toStringUtf8()).isEqualTo("a,b x");
      assertThat(read.getIndex()).isGreaterThan(emitted.getIndex());
      assertThat(log.read(ReadRequest.getDefaultInstance()).hasFailure()).isTrue();
      var from = WatchRequest.newBuilder().setFromIndex(emitted.getIndex()).setFromOrdinal(1);
      assertThat(log.watch(from.build()).next().getPayload().toStringUtf8()).isEqualTo("b");
      assertStatus(Code.UNIMPLEMENTED, "tally", () -> client.kv().put(put("a", "1")));
      assertThat(client.services("v1"))
          .contains("quorate.v1.Log", "quorate.v1.Kv")
          .isEqualTo(client.services("v1alpha"));
    }
  }

  @Test
  void retryReportsAResultThatWasNotKept() {
    try (var cluster = new LocalCluster(directory, "raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      Session session = client.open();
      String large = "x".repeat(700_000);
      client.log().submit(submit(session, 1, large));
      assertThat(client.log().submit(submit(session, 2, large)).hasResult()).isTrue();
      assertThat(client.log().submit(submit(session, 2, large)).getResultDropped()).isTrue();
    }
  }

  private static SubmitRequest submit(Session session, long sequence, String command) {
    return SubmitRequest.newBuilder()
        .setSession(session.getToken())
        .setSequence(sequence)
        .setFirstPending(1)
        .setCommand(ByteString.copyFromUtf8(command))
        .build();
  }

  @Test
  void errorsHaveStandardCodes() {
    try (var cluster = store("raft", 1).configure("sessions.max = 1, events.retention-count = 1");
        var client = PlainClient.to(cluster.start("n1"))) {
      var kv = client.kv();
      Session session = client.open();
      assertThat(client.count(session, 1) + client.count(session, 2)).isEqualTo(3);
      assertStatus(Code.RESOURCE_EXHAUSTED, "sessions.max", client::open);
      assertStatus(Code.FAILED_PRECONDITION, "acknowledged", () -> client.count(session, 1));
      assertStatus(Code.INVALID_ARGUMENT, "sequence must", () -> client.count(session, -1));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "first_pending must",
          () -> kv.increment(increment(session, 1027).setFirstPending(3).build()));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "need a session",
          () -> client.count(Session.getDefaultInstance(), 1));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "malformed",
          () -> client.log().closeSession(Session.getDefaultInstance()));
      assertStatus(
          Code.INVALID_ARGUMENT, "limits.command", () -> kv.put(put("a", "x".repeat(1 << 20))));
      // A watch has no payload, so only the check on arriving bytes can reject this one.
      var huge = WatchKeysRequest.newBuilder().setFromRevision(1).setPrefix("x".repeat(2 << 20));
      assertStatus(Code.INVALID_ARGUMENT, "limits.command", () -> kv.watch(huge.build()).next());
      kv.put(put("a", "x".repeat((1 << 20) - 16)));
      String longKey = "k".repeat(20_000);
      kv.put(put(longKey, "text"));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "the value of",
          () -> kv.increment(increment(session, 3).setKey(longKey).build()));
      assertStatus(
          Code.OUT_OF_RANGE,
          "no longer retained",
          () -> kv.watch(WatchKeysRequest.newBuilder().setFromRevision(1).build()).next());
      GetRequest future = get("a").toBuilder().setLocalMinIndex(1 << 30).build();
      assertStatus(
          Code.DEADLINE_EXCEEDED,
          "",
          () -> kv.withDeadlineAfter(Duration.ofMillis(100)).get(future));
      client.log().closeSession(session);
      client.log().closeSession(session);
      assertStatus(Code.FAILED_PRECONDITION, "closed", () -> client.count(session, 4));
    }
  }

  @Test
  @Tag("full")
  void unusedSessionExpires() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      Session session =
          client
              .log()
              .openSession(OpenSessionRequest.newBuilder().setExpireAfterSeconds(1).build());
      long later = client.kv().put(put("a", "1")).getRevision();
      Await.until(
          "the session expires",
          () -> {
            ReplicaReport report = cluster.node("n1").status();
            return report.appliedIndex() >= later && report.sessions() == 0;
          });
      assertStatus(Code.FAILED_PRECONDITION, "expired", () -> client.count(session, 1));
    }
  }

  @Test
  void malformedAndCompressedRequestsAreChecked() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      // This is the first call, so it ends while the services are still being loaded.
      var empty = client.channel().newCall(KvGrpc.getGetMethod(), CallOptions.DEFAULT);
      var status = new CompletableFuture<Code>();
      empty.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status closed, Metadata trailers) {
              status.complete(closed.getCode());
            }
          },
          new Metadata());
      empty.halfClose();
      assertThat(status).succeedsWithin(Await.TIMEOUT).isEqualTo(Code.INVALID_ARGUMENT);

      // A query has the field number of a key, but need not be text.
      var binaryKey = ReadRequest.newBuilder().setQuery(ByteString.fromHex("ff")).build();
      Consumer<String> send =
          name ->
              ClientCalls.blockingUnaryCall(
                  client.channel(),
                  LogGrpc.getReadMethod().toBuilder().setFullMethodName(name).build(),
                  CallOptions.DEFAULT,
                  binaryKey);
      assertStatus(Code.INVALID_ARGUMENT, "UTF-8", () -> send.accept("quorate.v1.Kv/Get"));
      assertStatus(Code.UNIMPLEMENTED, "Kv/Find", () -> send.accept("quorate.v1.Kv/Find"));

      var gzip = client.kv().withCompression("gzip");
      String value = "x".repeat((1 << 20) - 16);
      gzip.put(put("a", value));
      assertThat(gzip.get(get("a")).getItem().getValue()).isEqualTo(value);
      var huge = WatchKeysRequest.newBuilder().setPrefix(value + value).build();
      assertStatus(Code.INVALID_ARGUMENT, "limits.command", () -> gzip.watch(huge).next());
    }
  }

  @Test
  void watchWithoutAPositionStartsAfterTheLastChange() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      client.kv().put(put("before", "1"));
      var started = new CompletableFuture<Metadata>();
      var first = new CompletableFuture<String>();
      var watch = client.channel().newCall(KvGrpc.getWatchMethod(), CallOptions.DEFAULT);
      watch.start(
          new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
              started.complete(headers);
            }

            @Override
            public void onMessage(KeyChange change) {
              first.complete(change.getKey());
            }
          },
          new Metadata());
      watch.sendMessage(WatchKeysRequest.getDefaultInstance());
      watch.halfClose();
      watch.request(1);
      Await.until("the watch starts", started::isDone);
      client.kv().put(put("after", "1"));
      assertThat(first).succeedsWithin(Await.TIMEOUT).isEqualTo("after");
    }
  }

  @Test
  void sharedPortNeverGuessesTheGroup() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      PlainClient orders = client.with("quorate-group", "orders");
      PlainClient stock = client.with("quorate-group", "stock");
      assertStatus(Code.UNAVAILABLE, "stock is not running", () -> stock.kv().put(put("a", "1")));
      try (var second =
          QuorateNode.start(cluster.config("n1", Map.of("group", "stock")), new KvStateMachine())) {
        assertStatus(Code.INVALID_ARGUMENT, "quorate-group", () -> client.kv().put(put("a", "1")));
        assertThat(stock.count(stock.open(), 1)).isEqualTo(1);
        assertThat(orders.kv().get(get("visits")).hasItem()).isFalse();
        assertStatus(Code.FAILED_PRECONDITION, "new session", () -> stock.count(orders.open(), 1));
      }
    }
  }

  @Test
  @Tag("full")
  void sessionSurvivesABackendSwitch() {
    try (var cluster = store("raft", 3).startAll();
        var client = PlainClient.toFollower(cluster)) {
      Session session = client.open();
      assertThat(client.count(session, 1)).isEqualTo(1);
      cluster.awaitReady();
      cluster.switchBackend(BackendSwitchOptions.to("vsr", cluster.configFile()));
      assertThat(client.count(session, 1)).isEqualTo(1);
      assertThat(client.count(session, 2)).isEqualTo(2);
    }
  }

  @Test
  void sessionFromBeforeARestoreIsRefused() throws IOException {
    String backup = directory.resolve("backup").toString();
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      Session session = client.open();
      client.count(session, 1);
      cluster.backUp(backup);
      client.count(session, 2);
      cluster.wipe("n1");
      cluster.restore(backup);
      cluster.start("n1");
      assertStatus(Code.FAILED_PRECONDITION, "restore", () -> client.count(session, 2));
      assertThat(client.count(client.open(), 1)).isEqualTo(2);
    }
  }

  @Test
  void slowWatcherHoldsLittleMemoryAndMissesNothing() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      var changes = client.kv().watch(WatchKeysRequest.newBuilder().setFromRevision(1).build());
      for (int i = 0; i < 200; i++) {
        client.kv().put(put("k" + i, "x".repeat(50_000)));
      }
      assertThat(counter(cluster, "client_request_bytes")).isLessThan(1 << 20);
      for (int i = 0; i < 200; i++) {
        assertThat(changes.next().getKey()).isEqualTo("k" + i);
      }
      assertThat(counter(cluster, "client_memory_refusals")).isZero();
    }
  }

  @Test
  @Tag("full")
  void unreadResponsesFillOnlyTheirShareAndAreReleased() {
    try (var cluster = store("raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      client.kv().put(put("large", "x".repeat(1_000_000)));
      var address = cluster.node("n1").address();
      ManagedChannel stalled =
          NettyChannelBuilder.forAddress(address.host(), address.port())
              .usePlaintext()
              .flowControlWindow(1024)
              .build();
      try {
        for (long i = Runtime.getRuntime().maxMemory() / 4_000_000; i > 0; i--) {
          var call = stalled.newCall(KvGrpc.getGetMethod(), CallOptions.DEFAULT);
          call.start(new ClientCall.Listener<>() {}, new Metadata());
          call.sendMessage(get("large"));
          call.halfClose();
        }
        Await.until("reads are refused", () -> counter(cluster, "client_memory_refusals") > 0);
        assertThat(client.count(client.open(), 1)).isEqualTo(1);
      } finally {
        stalled.shutdownNow();
      }
      Await.until("the memory is released", () -> counter(cluster, "client_request_bytes") == 0);
      assertThat(client.kv().get(get("large")).hasItem()).isTrue();
    }
  }

  private static long counter(LocalCluster cluster, String name) {
    return cluster.node("n1").status().counters().get(name);
  }
}
