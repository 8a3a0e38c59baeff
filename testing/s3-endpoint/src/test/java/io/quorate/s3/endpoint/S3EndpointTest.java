// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.StoreProbe;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests server behavior that the object store contract does not cover, using plain HTTP. */
final class S3EndpointTest extends ServerTestBase {

  /**
   * Options for a short run of {@code StoreProbe}. A few rounds are enough, because defect
   * detection is covered by {@code StoreProbeTest}.
   */
  private static final ProbeOptions FEW_ROUNDS =
      new ProbeOptions(8, 8, Duration.ofMillis(300), Duration.ofSeconds(5), Duration.ofSeconds(30));

  @BeforeEach
  void start() throws IOException {
    start(S3Endpoint.Options.DEFAULT);
  }

  @Test
  void objectsSurviveRestart() throws IOException {
    startOnDisk();
    ObjectResult stored = call(store(), new ObjectRequest.Create("root", new byte[] {1}));
    assertThat(stored).isInstanceOf(ObjectResult.Stored.class);
    startOnDisk();
    assertThat(call(store(), new ObjectRequest.Create("root", new byte[] {2})))
        .isEqualTo(new ObjectResult.PreconditionFailed());
    String etag = ((ObjectResult.Stored) stored).etag();
    assertThat(call(store(), new ObjectRequest.Get("root", etag)))
        .isEqualTo(new ObjectResult.Unchanged());
    assertThat(call(store(), new ObjectRequest.Replace("root", new byte[] {3}, etag)))
        .isInstanceOf(ObjectResult.Stored.class);
  }

  @Test
  void truncatedRequestStoresNothing() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
      OutputStream out = socket.getOutputStream();
      out.write(
          "PUT /orders/slot HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\nhalf of it"
              .getBytes(StandardCharsets.US_ASCII));
      out.flush();
    }
    Await.until(
        "the request is cut", () -> endpoint.counters().getOrDefault("request.cut", 0L) == 1);
    assertThat(send("GET", "/orders/slot", "").statusCode()).isEqualTo(404);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "bytes=0-3, 206, 0123, bytes 0-3/10",
    "bytes=4-4, 206, 4, bytes 4-4/10",
    "bytes=7-, 206, 789, bytes 7-9/10",
    "bytes=-2, 206, 89, bytes 8-9/10",
    "bytes=5-500, 206, 56789, bytes 5-9/10",
  })
  void servesByteRanges(String range, int status, String part, String contentRange)
      throws IOException {
    send("PUT", "/orders/part", "0123456789");
    HttpResponse<String> response = send("GET", "/orders/part", "", "Range", range);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body()).isEqualTo(part);
    assertThat(response.headers().firstValue("Content-Range")).hasValue(contentRange);
  }

  @Test
  void headReturnsMetadata() throws IOException {
    send("PUT", "/orders/part", "0123456789");
    HttpResponse<String> existing = send("HEAD", "/orders/part", "");
    assertThat(existing.statusCode()).isEqualTo(200);
    assertThat(existing.headers().firstValue("Content-Length")).hasValue("10");
    String etag = existing.headers().firstValue("ETag").orElseThrow();
    assertThat(etag).isEqualTo("\"781e5e245d69b566979b86e28d23f2c7\"");

    assertThat(send("HEAD", "/orders/part", "", "If-None-Match", etag).statusCode()).isEqualTo(304);
    assertThat(send("GET", "/orders/part", "", "If-Match", "\"0\"").statusCode()).isEqualTo(412);
    assertThat(send("HEAD", "/orders/none", "").statusCode()).isEqualTo(404);
  }

  @Test
  void severalObjectsAreDeletedAtOnce() throws IOException {
    send("PUT", "/orders/a", "1");
    send("PUT", "/orders/b", "1");
    send("PUT", "/orders/c", "1");
    HttpResponse<String> response =
        send(
            "POST",
            "/orders?delete",
            """
            <Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
              <Object><Key>a</Key></Object>
              <Object><Key>c</Key></Object>
            </Delete>
            """);
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).contains("<Deleted><Key>a</Key></Deleted>");
    String list = send("GET", "/orders?list-type=2", "").body();
    assertThat(list).contains("<Key>b</Key>").doesNotContain("<Key>a</Key>");
    assertThat(list).contains("<KeyCount>1</KeyCount>", "<MaxKeys>1000</MaxKeys>");
  }

  @Test
  void decodesChunkedBodies() throws IOException {
    String chunked =
        """
        4;chunk-signature=0a\r
        1234\r
        5;chunk-signature=0b\r
        56789\r
        0;chunk-signature=0c\r
        x-amz-checksum-crc32c:4waSgw==\r
        \r
        """;
    String[] headers = {
      "x-amz-content-sha256",
      "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER",
      "x-amz-trailer",
      "x-amz-checksum-crc32c",
      "x-amz-decoded-content-length",
      "9",
      "Content-Encoding",
      "aws-chunked"
    };
    assertThat(send("PUT", "/orders/good", chunked, headers).statusCode()).isEqualTo(200);
    assertThat(send("GET", "/orders/good", "").body()).isEqualTo("123456789");

    HttpResponse<String> damaged =
        send("PUT", "/orders/bad", chunked.replace("1234", "1243"), headers);
    assertThat(damaged.statusCode()).isEqualTo(400);
    assertThat(damaged.body()).contains("<Code>BadDigest</Code>");
    assertThat(send("GET", "/orders/bad", "").statusCode()).isEqualTo(404);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "x-amz-checksum-crc32c, 4waSgw==, 200",
    "x-amz-checksum-crc32c, 4waSgg==, 400",
    "x-amz-checksum-crc32, y/Q5Jg==, 200",
    "x-amz-checksum-crc32, y/Q5JQ==, 400",
    "x-amz-checksum-sha256, FeKw09N8HSerxxJrwZepbnFgFkY+PDfwUPsr/I2IeOU=, 400",
    "x-amz-checksum-crc64nvme, AAAAAAAAAAA=, 200",
    "Content-MD5, JfnnlDI7RTiF9RgfG2JNCw==, 200",
    "Content-MD5, JfnnlDI7RTiF9RgfG2JNCg==, 400",
  })
  void checksumsAreVerified(String header, String value, int status) throws IOException {
    assertThat(send("PUT", "/orders/one", "123456789", header, value).statusCode())
        .isEqualTo(status);
    assertThat(send("GET", "/orders/one", "").statusCode()).isEqualTo(status == 200 ? 200 : 404);
  }

  @ParameterizedTest(name = "{0} {1} {2}")
  @CsvSource({
    "GET, /orders/none, '', '', 404, NoSuchKey",
    "GET, /other/none, '', '', 404, NoSuchBucket",
    "GET, /orders?max-keys=many, '', '', 400, InvalidArgument",
    "GET, /orders?list-type=2&continuation-token=!, '', '', 400, InvalidArgument",
    "PUT, /orders/there, If-None-Match, *, 412, PreconditionFailed",
    "PUT, /orders/there, If-None-Match, \"0\", 501, NotImplemented",
    "PUT, /orders/there, If-Match, \"0\", 412, PreconditionFailed",
    "PUT, /orders/there, If-Match, 0, 412, PreconditionFailed",
    "PUT, /orders/none, If-Match, \"0\", 404, NoSuchKey",
    "PUT, /orders/there?partNumber=1&uploadId=1, '', '', 404, NoSuchUpload",
    "PUT, /orders/there, x-amz-copy-source, /orders/one, 404, NoSuchKey",
    "PUT, /orders/there, x-amz-copy-source, /orders/there, 400, InvalidRequest",
    "PUT, /orders/there, x-amz-copy-source, there, 400, InvalidArgument",
    "PUT, /orders/there, x-amz-copy-source, orders/%, 400, InvalidURI",
    "GET, /orders/there?versionId=1, '', '', 404, NoSuchVersion",
    "GET, /orders/there?X-Amz-Expires=604801, '', '', 403, AuthorizationQueryParametersError",
    "GET, /orders/there, Range, bytes=10-, 416, InvalidRange",
    "DELETE, /orders/there, If-Match, \"0\", 412, PreconditionFailed",
    "DELETE, /orders/none, If-Match, \"0\", 404, NoSuchKey",
    "DELETE, /orders, '', '', 409, BucketNotEmpty",
    "OPTIONS, /orders/there, '', '', 405, MethodNotAllowed",
    "PATCH, /orders/there, '', '', 405, MethodNotAllowed",
  })
  void returnsXmlErrors(
      String method, String path, String header, String value, int status, String code)
      throws IOException {
    start(S3Endpoint.Options.DEFAULT.withBucket("orders"));
    send("PUT", "/orders/there", "123");
    String[] headers = header.isEmpty() ? new String[0] : new String[] {header, value};
    HttpResponse<String> response = send(method, path, "", headers);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body())
        .startsWith("<?xml version=\"1.0\" encoding=\"UTF-8\"?><Error>")
        .contains("<Code>" + code + "</Code>", "<RequestId>");
    assertThat(send("GET", "/orders/there", "").body()).isEqualTo("123");
  }

  /** Unsupported features must fail instead of being silently ignored. */
  @ParameterizedTest(name = "{0} {1} {2}")
  @CsvSource({
    "PUT, /orders?acl, '', ''",
    "PUT, /orders?lifecycle, '', ''",
    "PUT, /orders?object-lock, '', ''",
    "PUT, /orders?policy, '', ''",
    "PUT, /orders?tagging, '', ''",
    "PUT, /orders?versioning, '', ''",
    "DELETE, /orders?lifecycle, '', ''",
    "PUT, /orders, x-amz-bucket-object-lock-enabled, true",
    "POST, /orders, Content-Type, multipart/form-data",
    "PUT, /orders/there?acl, '', ''",
    "PUT, /orders/there?tagging, '', ''",
    "PUT, /orders/there?retention, '', ''",
    "GET, /orders/there?attributes, '', ''",
    "GET, /orders/there?torrent, '', ''",
    "POST, /orders/there?restore, '', ''",
    "POST, /orders/there?select&select-type=2, '', ''",
    "PUT, /orders/there, x-amz-grant-read, id=1",
    "PUT, /orders/there, x-amz-object-lock-mode, GOVERNANCE",
    "PUT, /orders/there, x-amz-server-side-encryption, AES256",
    "PUT, /orders/there, x-amz-server-side-encryption-customer-algorithm, AES256",
    "PUT, /orders/there, x-amz-storage-class, GLACIER",
    "PUT, /orders/there, x-amz-tagging, a=b",
    "PUT, /orders/there, x-amz-website-redirect-location, /",
    "PUT, /orders/there, x-amz-write-offset-bytes, 3",
    "POST, /orders/there?uploads, x-amz-server-side-encryption, AES256",
  })
  void unsupportedFeaturesReturn501(String method, String path, String header, String value)
      throws IOException {
    send("PUT", "/orders/there", "123");
    String[] headers = header.isEmpty() ? new String[0] : new String[] {header, value};
    HttpResponse<String> response = send(method, path, "x", headers);
    assertThat(response.statusCode()).isEqualTo(501);
    assertThat(response.body()).contains("is not supported by this server</Message>");
    assertThat(send("GET", "/orders/there", "").body()).isEqualTo("123");
  }

  /** S3 tools send these configuration queries before their actual requests. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "/orders?location, 200, <LocationConstraint",
    "/orders?versioning, 200, <VersioningConfiguration",
    "/orders?acl, 200, groups/global/AllUsers",
    "/orders?policy, 404, NoSuchBucketPolicy",
    "/orders?encryption, 404, ServerSideEncryptionConfigurationNotFoundError",
    "/orders?object-lock, 404, ObjectLockConfigurationNotFoundError",
    "/orders/there?acl, 200, groups/global/AllUsers",
    "/orders/there?tagging, 200, <TagSet></TagSet>",
    "/orders/none?tagging, 404, NoSuchKey",
  })
  void servesDefaultConfiguration(String path, int status, String expected) throws IOException {
    send("PUT", "/orders/there", "123");
    HttpResponse<String> response = send("GET", path, "");
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body()).contains(expected);
  }

  @Test
  void acceptsPresignedUrl() throws IOException {
    String signed = "?X-Amz-Credential=any&X-Amz-Expires=60&X-Amz-Signature=00&x-id=GetObject";
    assertThat(send("PUT", "/orders/a" + signed, "123").statusCode()).isEqualTo(200);
    HttpResponse<String> response =
        send("GET", "/orders/a" + signed + "&response-content-type=text/plain", "");
    assertThat(response.body()).isEqualTo("123");
    assertThat(response.headers().firstValue("Content-Type")).hasValue("text/plain");
  }

  @Test
  void supportsVirtualHostedStyle() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
      socket
          .getOutputStream()
          .write(
              "PUT /a/b HTTP/1.1\r\nHost: Orders.localhost:9000\r\nContent-Length: 1\r\n\r\nx"
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readNBytes(15)).asString().isEqualTo("HTTP/1.1 200 OK");
      assertThat(endpoint.objectKeys()).containsExactly("orders/a/b");
    }
  }

  @Test
  void listsCreatedAndNonEmptyBuckets() throws IOException {
    startOnDisk();
    send("PUT", "/made", "");
    send("PUT", "/full/a", "1");
    send("PUT", "/full/b", "1");
    send("PUT", "/emptied/a", "1");
    send("DELETE", "/emptied/a", "");
    assertThat(names("/")).containsExactly("full", "made");
    startOnDisk();
    assertThat(names("/?max-buckets=1")).containsExactly("full");
    assertThat(names("/?prefix=m")).containsExactly("made");
    assertThat(send("DELETE", "/made", "").statusCode()).isEqualTo(204);
    assertThat(names("/")).containsExactly("full");
    assertThat(send("HEAD", "/made", "").statusCode()).isEqualTo(200);
  }

  private List<String> names(String path) throws IOException {
    return elementTexts(send("GET", path, "").body(), "Name");
  }

  @Test
  void reportsPortInUse() throws IOException {
    assertThatThrownBy(() -> S3Endpoint.start(S3Endpoint.Options.DEFAULT.withPort(endpoint.port())))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot listen on port " + endpoint.port());
  }

  @Test
  void passesProbe() {
    var report = StoreProbe.run(store(), "probe/", FEW_ROUNDS);

    assertThat(report.rejectionReason("the endpoint")).isEmpty();
    assertThat(report.undeletedKeys()).isEmpty();
  }

  @Test
  @Tag("full")
  void passesProbeWithFaults() throws IOException {
    startWithFaults("errors=0.02,lost=0.01,throttled=0.02,conflicts=0.05,seed=3");
    var report = StoreProbe.run(store(), "probe/", FEW_ROUNDS);
    assertThat(report.rejectionReason("the endpoint")).isEmpty();
    assertThat(endpoint.counters()).containsKeys("fault.throttled", "fault.conflict");
  }
}
