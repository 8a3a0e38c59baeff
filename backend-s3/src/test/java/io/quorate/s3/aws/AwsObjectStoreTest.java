// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("full")
final class AwsObjectStoreTest {
  private static final ObjectRequest CREATE = new ObjectRequest.Create("log/1", new byte[] {7, 8});

  @Test
  void timeoutYieldsUnknownOutcome() throws IOException {
    try (ScriptedServer server = new ScriptedServer(ScriptedServer::hang)) {
      ObjectResult result = send(server.store(), CREATE, 1500).join();

      assertThat(result).isEqualTo(new ObjectResult.Unclear("request timed out after 1500 ms"));
      assertThat(server.store().counters()).containsEntry("create.unclear", 1L);
    }
  }

  @Test
  void closeCompletesInFlightRequestsWithUnknownOutcome() throws IOException {
    try (ScriptedServer server = new ScriptedServer(ScriptedServer::hang)) {
      var result = send(server.store(), CREATE, 60_000);
      Await.until("the request arrives", () -> !server.requests().isEmpty());

      server.store().close();

      assertThat(result.join()).isInstanceOf(ObjectResult.Unclear.class);
    }
  }

  @Test
  void lostConnectionIsNotRetried() throws IOException {
    try (ScriptedServer server = new ScriptedServer(exchange -> {})) {
      assertThat(server.call(CREATE)).isInstanceOf(ObjectResult.Unclear.class);
      assertThat(server.requests()).hasSize(1);
    }
  }

  /**
   * The client must not retry a request if the server closes a pooled connection while the request
   * is in progress.
   */
  @Test
  void lostPooledConnectionIsNotRetried() throws IOException {
    List<String> keys = new ArrayList<>();
    try (ScriptedServer server =
        new ScriptedServer(exchange -> {
          keys.add(exchange.getRequestURI().getPath());
          if (keys.size() == 1) {
            exchange.getResponseHeaders().set("ETag", "\"abc\"");
            exchange.sendResponseHeaders(200, -1);
          }
        })) {
      assertThat(server.call(new ObjectRequest.Put("one", new byte[1])))
          .isEqualTo(new ObjectResult.Stored("\"abc\""));
      assertThat(server.call(CREATE)).isInstanceOf(ObjectResult.Unclear.class);
      assertThat(keys).containsExactly("/orders/one", "/orders/log/1");
    }
  }

  @Test
  void refusedConnectionNamesTheEndpoint() throws IOException {
    try (Socket held = new Socket()) {
      // Bind a port without listening on it, so that connections to it are refused.
      held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      URI endpoint = URI.create("http://127.0.0.1:" + held.getLocalPort());
      assertConnectionRefused(endpoint);
    }
  }

  /**
   * Checks the error for a refused connection. Several attempts are made, because about one time in
   * 70 the SDK misses the refusal and the request times out instead.
   */
  private static void assertConnectionRefused(URI endpoint) {
    try (AwsObjectStore store =
        AwsObjectStore.open(
            BucketConfig.forEndpoint(endpoint, "orders").withKeys(ScriptedServer.KEYS))) {
      List<String> errors = new ArrayList<>();
      while (errors.size() < 5 && errors.stream().noneMatch(each -> each.contains("refused"))) {
        ObjectResult result = send(store, CREATE, 3_000).join();
        assertThat(result).isInstanceOf(ObjectResult.Unclear.class);
        errors.add(((ObjectResult.Unclear) result).what());
      }
      assertThat(errors.getLast())
          .startsWith("orders at " + endpoint)
          .contains("Connection refused");
    }
  }

  @Test
  void createSendsIfNoneMatchAndChecksum() throws IOException {
    try (ScriptedServer server = ScriptedServer.storing()) {
      assertThat(server.call(CREATE)).isEqualTo(new ObjectResult.Stored("\"abc\""));

      ScriptedServer.RecordedRequest put = server.requests().get(0);
      assertThat(put.method()).isEqualTo("PUT");
      assertThat(put.path()).isEqualTo("/orders/log/1");
      assertThat(put.headers().getFirst("If-None-Match")).isEqualTo("*");
      assertThat(put.headers().getFirst("If-Match")).isNull();
      assertThat(put.headers().getFirst("x-amz-checksum-crc32c")).isEqualTo("AdXmWA==");
      // Chunked encoding is disabled because some S3-compatible servers do not support it.
      assertThat(put.headers().getFirst("Content-Encoding")).isNull();
      assertThat(put.headers().getFirst("x-amz-trailer")).isNull();
      assertThat(put.body()).containsExactly(7, 8);
    }
  }

  /**
   * By default the SDK sends Expect: 100-continue for 1 MiB or more, and hangs if the server
   * ignores it.
   */
  @Test
  void largeWriteOmitsExpectContinue() throws IOException {
    byte[] bytes = new byte[3 << 20];
    try (ScriptedServer server = ScriptedServer.storing()) {
      assertThat(server.call(new ObjectRequest.Create("log/1", bytes)))
          .isEqualTo(new ObjectResult.Stored("\"abc\""));
      assertThat(server.requests().get(0).headers().getFirst("Expect")).isNull();
      assertThat(server.requests().get(0).body()).hasSize(bytes.length);
    }
  }

  @Test
  void checksumsCanBeDisabled() throws IOException {
    try (ScriptedServer server = ScriptedServer.storing();
        AwsObjectStore store = AwsObjectStore.open(config(server, false, false))) {
      Await.call(store, CREATE);
      assertThat(server.requests().get(0).headers().keySet())
          .noneMatch(name -> name.toLowerCase(Locale.ROOT).contains("checksum"));
    }
  }

  @Test
  void replaceSendsQuotedOrUnquotedEtag() throws IOException {
    ObjectRequest replace = new ObjectRequest.Replace("root", new byte[1], "\"0a1b\"");
    try (ScriptedServer server = ScriptedServer.storing();
        AwsObjectStore bare = AwsObjectStore.open(server.bucketConfig());
        AwsObjectStore quoted = AwsObjectStore.open(config(server, true, true))) {
      Await.call(bare, replace);
      Await.call(quoted, replace);
      assertThat(server.requests())
          .extracting(seen -> seen.headers().getFirst("If-Match"))
          .containsExactly("0a1b", "\"0a1b\"");
    }
  }

  @Test
  void responseWithoutEtagYieldsUnknownOutcome() throws IOException {
    try (ScriptedServer server =
        new ScriptedServer(exchange -> exchange.sendResponseHeaders(200, -1))) {
      assertThat(server.call(CREATE))
          .isInstanceOfSatisfying(
              ObjectResult.Unclear.class,
              unclear -> assertThat(unclear.what()).contains("without an ETag"));
    }
  }

  /** Uses a separate JVM to remove credentials from the environment and to capture all output. */
  @Test
  void reportsMissingCredentialsWithoutOtherOutput() {
    String output =
        TestProcess.java(NoCredentialsMain.class)
            .jvmOptions(
                "-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile"),
                "-Dquorate.test.log=OFF")
            .unset("AWS_.*KEY.*")
            .set("AWS_SHARED_CREDENTIALS_FILE", "/nonexistent")
            .set("AWS_CONFIG_FILE", "/nonexistent")
            .mergeOutput()
            .run();

    assertThat(output).hasLineCount(1).startsWith("Refused").contains("set AWS_ACCESS_KEY_ID");
  }

  /** Main class of the child JVM. */
  static final class NoCredentialsMain {
    public static void main(String[] arguments) {
      BucketConfig access = BucketConfig.forEndpoint(URI.create("http://127.0.0.1:9"), "orders");
      try (AwsObjectStore store = AwsObjectStore.open(access)) {
        System.out.println(Await.call(store, CREATE));
      }
      System.exit(0);
    }
  }

  @Test
  void reportsProgressOfBothBodies() throws IOException {
    byte[] body = new byte[64 << 10];
    try (ScriptedServer server =
        new ScriptedServer(exchange -> {
          if (exchange.getRequestMethod().equals("GET")) {
            exchange.sendResponseHeaders(200, 2L * body.length);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
          }
          ScriptedServer.hang(exchange);
        })) {
      for (var request :
          List.of(new ObjectRequest.Put("a", body), new ObjectRequest.Get("a", null))) {
        ObjectResult result;
        do { // On a busy machine, an attempt may time out before the transfer begins.
          result = send(server.store(), request, 1_000).join();
        } while (result.equals(new ObjectResult.Unclear("request timed out after 1000 ms"))
            && server.requests().size() < 20);
        assertThat(result).isEqualTo(new ObjectResult.Unclear("request timed out after 2000 ms"));
      }
    }
  }

  private static BucketConfig config(
      ScriptedServer server, boolean checksums, boolean quotedEtags) {
    return new BucketConfig(
        "orders", null, server.uri(), true, ScriptedServer.KEYS, checksums, quotedEtags);
  }

  private static CompletableFuture<ObjectResult> send(
      AwsObjectStore store, ObjectRequest request, long timeoutMillis) {
    return BlockingObjectStoreClient.sendOnce(
        store, request, TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
  }
}
