// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.grpc.proto.GetRequest;
import io.quorate.grpc.proto.IncrementRequest;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.LogGrpc;
import io.quorate.grpc.proto.OpenSessionRequest;
import io.quorate.grpc.proto.PutRequest;
import io.quorate.grpc.proto.Session;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Generated stubs on a connection to one replica. */
public record PlainClient(ManagedChannel connection, Channel channel) implements AutoCloseable {
  public static PlainClient to(QuorateNode node) {
    return to(node.address().toString(), InsecureChannelCredentials.create());
  }

  public static PlainClient to(String address, ChannelCredentials credentials) {
    ManagedChannel connection = Grpc.newChannelBuilder(address, credentials).build();
    return new PlainClient(connection, connection);
  }

  static PlainClient toFollower(LocalCluster cluster) {
    String leader = cluster.awaitLeader();
    return to(cluster.node(leader.equals("n1") ? "n2" : "n1"));
  }

  PlainClient with(String header, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return new PlainClient(
        connection,
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  public LogGrpc.LogBlockingStub log() {
    return LogGrpc.newBlockingStub(channel);
  }

  public KvGrpc.KvBlockingStub kv() {
    return KvGrpc.newBlockingStub(channel);
  }

  public Session open() {
    return retry(() -> log().openSession(OpenSessionRequest.getDefaultInstance()));
  }

  /** Adds 1 to the key {@code visits}, and returns the sum. */
  public long count(Session session, long sequence) {
    return retry(() -> kv().increment(increment(session, sequence).build())).getValue();
  }

  /** Lists the services through a version of the reflection protocol. */
  public List<String> services(String version) {
    var method =
        ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
            .setFullMethodName(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .build();
    var request = ServerReflectionRequest.newBuilder().setListServices("").build();
    var response = ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
    return response.getListServicesResponse().getServiceList().stream()
        .map(ServiceResponse::getName)
        .toList();
  }

  static IncrementRequest.Builder increment(Session session, long sequence) {
    return IncrementRequest.newBuilder()
        .setSession(session.getToken())
        .setSequence(sequence)
        .setFirstPending(sequence)
        .setKey("visits")
        .setDelta(1);
  }

  static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }

  static GetRequest get(String key) {
    return GetRequest.newBuilder().setKey(key).build();
  }

  /** Repeats a call while it fails with {@code UNAVAILABLE}. */
  static <T> T retry(Supplier<T> call) {
    List<T> result = new ArrayList<>();
    Await.untilAsserted(() -> {
      try {
        result.add(call.get());
      } catch (StatusRuntimeException e) {
        assertThat(e.getStatus().getCode()).as("%s", e).isNotEqualTo(Code.UNAVAILABLE);
        throw e;
      }
    });
    return result.getFirst();
  }

  public static void assertStatus(Code code, String text, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageStartingWith(code.name())
        .hasMessageContaining(text);
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
