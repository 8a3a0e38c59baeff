// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectCounters;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how S3 error responses are mapped to results. */
@Timeout(60)
final class S3ErrorMapperTest {

  private static ObjectRequest request(String kind) {
    byte[] bytes = {1, 2, 3};
    return switch (kind) {
      case "get" -> new ObjectRequest.Get("root", "\"abc\"");
      case "create" -> new ObjectRequest.Create("slot", bytes);
      case "replace" -> new ObjectRequest.Replace("root", bytes, "\"abc\"");
      case "put" -> new ObjectRequest.Put("part", bytes);
      case "delete" -> new ObjectRequest.Delete("slot");
      case "list" -> new ObjectRequest.List("snap/", null);
      default -> throw new IllegalArgumentException(kind);
    };
  }

  @ParameterizedTest(name = "{0} {1} {2} is {3}")
  @CsvSource({
    "get, 304, '', unchanged",
    "get, 404, NoSuchKey, absent",
    "get, 404, '', unclear",
    "get, 404, NoSuchUpload, unclear",
    "get, 403, '', unclear",
    "get, 400, '', unclear",
    "get, 302, '', unclear",
    "get, 307, TemporaryRedirect, unclear",
    "get, 403, InvalidObjectState, refused",
    "get, 400, KMS.DisabledException, refused",
    "create, 304, '', unclear",
    "create, 405, '', unclear",
    "create, 413, '', refused",
    "create, 404, NoSuchKey, unclear",
    "replace, 404, '', unclear",
    "delete, 404, '', unclear",
    "list, 404, '', unclear",
    "get, 500, InternalError, unclear",
    "get, 503, SlowDown, throttled",
    "get, 403, AccessDenied, refused",
    "get, 404, NoSuchBucket, refused",
    "create, 412, PreconditionFailed, precondition-failed",
    "create, 409, ConditionalRequestConflict, conflict",
    "create, 409, OperationAborted, conflict",
    "create, 409, InvalidBucketState, unclear",
    "create, 500, InternalError, unclear",
    "create, 500, UnknownError, unclear",
    "create, 502, '', unclear",
    "create, 503, SlowDown, throttled",
    "create, 503, ServiceUnavailable, throttled",
    "create, 503, '', throttled",
    "create, 504, '', unclear",
    "create, 429, '', throttled",
    "create, 429, TooManyRequests, throttled",
    "create, 400, RequestTimeout, unclear",
    "create, 400, BadDigest, unclear",
    "create, 400, IncompleteBody, unclear",
    "create, 400, InvalidRequest, refused",
    "create, 501, NotImplemented, refused",
    "create, 404, NoSuchBucket, refused",
    "create, 404, '', unclear",
    "create, 403, AccessDenied, refused",
    "create, 403, SignatureDoesNotMatch, refused",
    "create, 403, InvalidAccessKeyId, refused",
    "create, 403, RequestTimeTooSkewed, refused",
    "create, 400, ExpiredToken, refused",
    "create, 400, AuthorizationHeaderMalformed, refused",
    "create, 301, PermanentRedirect, refused",
    "replace, 412, PreconditionFailed, precondition-failed",
    "replace, 404, NoSuchKey, absent",
    "replace, 409, ConditionalRequestConflict, conflict",
    "replace, 500, UnknownError, unclear",
    "put, 503, SlowDown, throttled",
    "put, 404, NoSuchBucket, refused",
    "delete, 404, NoSuchKey, deleted",
    "delete, 204, '', deleted",
    "delete, 403, AccessDenied, refused",
    "list, 404, NoSuchBucket, refused",
    "list, 403, AccessDenied, refused",
  })
  void mapsResponseToOutcome(String kind, int status, String code, String outcome)
      throws IOException {
    try (ScriptedServer server = ScriptedServer.failing(status, code, Map.of())) {
      ObjectResult result = server.call(request(kind));
      assertThat(ObjectCounters.outcome(result)).as("%s", result).isEqualTo(outcome);
      // The SDK must not retry, because retrying a conditional write would hide the result of the
      // first attempt from the protocol.
      assertThat(server.requests()).hasSize(1);
    }
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
    "403, AccessDenied, grant s3:GetObject",
    "403, RequestTimeTooSkewed, synchronize the clock",
    "403, SignatureDoesNotMatch, check the access key ID and secret access key",
    "400, ExpiredToken, renew it",
    "404, NoSuchBucket, create it",
    "403, QuotaExceeded, free some space",
    "400, XMinioAdminBucketQuotaExceeded, raise its quota",
    "507, XMinioStorageFull, free some space",
    "507, InsufficientStorage, free some space",
    "501, NotImplemented, conditional writes",
    "403, InvalidObjectState, restore it",
    "400, KMS.DisabledException, test error",
    "403, AccessDenied, (AccessDenied: test error)",
  })
  void rejectionSuggestsAFix(int status, String code, String advice) throws IOException {
    try (ScriptedServer server = ScriptedServer.failing(status, code, Map.of())) {
      assertThat(refusal(server, "create"))
          .startsWith("bucket orders at " + server.uri())
          .contains(advice);
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "kms:GenerateDataKey, grant kms:Decrypt and kms:GenerateDataKey on the key",
    "s3express:CreateSession, grant s3express:CreateSession on the bucket",
  })
  void accessDeniedNamesTheMissingPermission(String missing, String advice) throws IOException {
    String words = "User u is not authorized to perform: " + missing;
    String body = "<Error><Code>AccessDenied</Code><Message>" + words + "</Message></Error>";
    try (ScriptedServer server = ScriptedServer.responding(403, "application/xml", body)) {
      assertThat(refusal(server, "create")).contains(words).contains(advice);
    }
  }

  /**
   * Tests responses that come from a gateway instead of the store, for example while the store is
   * restarting.
   */
  @ParameterizedTest
  @CsvSource({
    "404, text/html, <html><body><h1>404 Not Found</h1></body></html>",
    "404, text/html, <html><body><Code>NoSuchKey</Code></body></html>",
    "404, text/plain, 404 page not found",
    "404, application/json, '{\"Code\": \"NoSuchKey\"}'",
    "403, text/html, <html><body>Forbidden</body></html>",
    "200, text/html, <html><body>Please log in</body></html>",
    "200, text/html; charset=utf-8, ''",
    "200, application/xml, ''",
  })
  void gatewayResponseYieldsUnknownOutcome(int status, String type, String body)
      throws IOException {
    try (ScriptedServer server = ScriptedServer.responding(status, type, body)) {
      for (String kind : List.of("get", "create", "replace", "put", "list")) {
        ObjectResult result = server.call(request(kind));
        assertThat(result).as(kind).isInstanceOf(ObjectResult.Unclear.class);
      }
      boolean page = type.startsWith("text/html");
      if (status != 200 || page) {
        assertThat(server.call(request("delete"))).isInstanceOf(ObjectResult.Unclear.class);
      }
    }
  }

  @Test
  void gatewayErrorNamesTheServer() throws IOException {
    try (ScriptedServer server = ScriptedServer.failing(404, "", Map.of("Server", "nginx"))) {
      assertThat(server.call(request("get")))
          .isEqualTo(
              new ObjectResult.Unclear(
                  "orders at %s: HTTP 404 without an S3 error code, from nginx"
                      .formatted(server.uri())));
    }
  }

  @Test
  void redirectErrorNamesTheNewEndpoint() throws IOException {
    Map<String, String> headers = Map.of("Location", "https://store.example/orders/slot");
    try (ScriptedServer server = ScriptedServer.failing(308, "", headers)) {
      assertThat(refusal(server, "create"))
          .contains("redirects to https://store.example/orders/slot");
    }
  }

  @Test
  void wrongRegionErrorNamesTheRegion() throws IOException {
    try (ScriptedServer server =
        ScriptedServer.failing(
            301, "PermanentRedirect", Map.of("x-amz-bucket-region", "eu-central-1"))) {
      assertThat(refusal(server, "get")).contains("wrong region; set the region to eu-central-1");
    }
  }

  private static String refusal(ScriptedServer server, String kind) {
    return assertThat(server.call(request(kind)))
        .asInstanceOf(InstanceOfAssertFactories.type(ObjectResult.Refused.class))
        .actual()
        .what();
  }
}
