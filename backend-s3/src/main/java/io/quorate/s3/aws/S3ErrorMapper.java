// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Maps S3 errors to {@link ObjectResult} values. An error that cannot be classified with certainty
 * is reported as an unknown outcome, because the request may have been executed.
 */
final class S3ErrorMapper {
  private static final int CAUSE_DEPTH_MAX = 20;

  private final String location;

  S3ErrorMapper(BucketConfig bucketConfig) {
    location = bucketConfig.location() + ProxyDetector.describe(bucketConfig.endpoint());
  }

  /** Returns the result for a failed request. */
  ObjectResult map(ObjectRequest request, Throwable failure) {
    Throwable cause = failure;
    if (failure instanceof CompletionException && failure.getCause() != null) {
      cause = failure.getCause();
    }
    if (cause instanceof S3Exception error) {
      return mapResponse(request, error);
    }
    if (CredentialErrors.isCauseOf(cause)) {
      // Treat missing credentials as a transient error if a credentials provider is configured,
      // because the provider may recover, for example after an outage or a session renewal.
      return CredentialErrors.reason(cause)
          .<ObjectResult>map(
              reason -> new ObjectResult.Unclear(location + ": no credentials: " + reason))
          .orElseGet(() ->
              refused(
                  "no credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
                      + "configure a profile or an instance role"));
    }
    return new ObjectResult.Unclear(location + ": " + rootCauseMessage(cause));
  }

  private ObjectResult mapResponse(ObjectRequest request, S3Exception error) {
    String code = errorCode(error);
    int status = error.statusCode();
    if (status == 304) {
      boolean conditional = request instanceof ObjectRequest.Get get && get.unlessEtag() != null;
      return conditional ? new ObjectResult.Unchanged() : unknownOutcome(error);
    }
    ObjectResult byCode = mapErrorCode(request, code, error);
    if (byCode != null) {
      return byCode;
    }
    return switch (status) {
      // The protocol always verifies a 412 by reading the object, so it does not matter whether the
      // store or an intermediary sent it.
      case 412 -> new ObjectResult.PreconditionFailed();
      case 429, 503 -> new ObjectResult.Throttled();
      case 507 -> outOfSpace(error);
      case 301, 308 -> mapRedirect(error);
      default -> code.isEmpty() ? mapGatewayResponse(error) : mapStoreResponse(request, error);
    };
  }

  private ObjectResult mapStoreResponse(ObjectRequest request, S3Exception error) {
    return switch (error.statusCode()) {
      case 401, 403 -> mapAccessDenied(request, error);
      case 302, 307 -> mapRedirect(error);
      case 405, 501 ->
          refused(
              "unsupported request (%s); use a server that supports conditional writes"
                  .formatted(errorText(error)));
      case 400, 411, 413, 414, 416 ->
          refused(
              "invalid request (%s); see the server's error message for the cause"
                  .formatted(errorText(error)));
      // The outcome is unknown for all other errors, such as a 500 or an unrecognized 404 or 409.
      default -> unknownOutcome(error);
    };
  }

  /**
   * Classifies a response without an S3 error code. Stores include a code in every error, so such a
   * response comes from an intermediary, such as a restarting gateway, a proxy or an HTML error
   * page. An intermediary may throttle or redirect, but its response does not indicate whether an
   * object exists.
   */
  private ObjectResult mapGatewayResponse(S3Exception error) {
    return error.statusCode() == 413
        ? refused(
            "the request is too large for a proxy or gateway (%s); raise its size limit"
                .formatted(errorText(error)))
        : unknownOutcome(error);
  }

  /**
   * Classifies an error by its S3 error code. Returns null if the code is not conclusive, in which
   * case the caller uses the HTTP status.
   */
  private @Nullable ObjectResult mapErrorCode(
      ObjectRequest request, String code, S3Exception error) {
    return switch (code) {
      case "NoSuchKey" -> mapNoSuchKey(request, error);
      case "ConditionalRequestConflict", "OperationAborted" -> new ObjectResult.Conflict();
      case "SlowDown",
          "Throttling",
          "ThrottlingException",
          "TooManyRequests",
          "RequestLimitExceeded",
          "ServiceUnavailable" ->
          new ObjectResult.Throttled();
      // These errors have HTTP status 400, but they are transient, so the request can be retried.
      case "RequestTimeout",
          "IncompleteBody",
          "BadDigest",
          "XAmzContentSHA256Mismatch",
          "InvalidDigest" ->
          unknownOutcome(error);
      // S3 returns this error for a new bucket until the bucket's DNS name has propagated.
      case "TemporaryRedirect" -> unknownOutcome(error);
      case "NoSuchBucket" ->
          refused("the bucket does not exist; create it, or correct its name or region");
      case "RequestTimeTooSkewed" ->
          refused(
              "the local clock differs too much from the server's (%s); synchronize the clock"
                  .formatted(errorText(error)));
      case "SignatureDoesNotMatch", "InvalidAccessKeyId", "AuthorizationQueryParametersError" ->
          refused(
              "invalid credentials (%s); check the access key ID and secret access key"
                  .formatted(errorText(error)));
      // Ceph and MinIO return these codes when a quota is exceeded or the disks are full.
      case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "XMinioStorageFull" ->
          outOfSpace(error);
      case "InvalidObjectState" ->
          refused(
              "%s is archived (%s); restore it, and exclude the prefix from lifecycle rules"
                  .formatted(request.key(), errorText(error)));
      case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
          refused("the session token has expired (%s); renew it".formatted(errorText(error)));
      case "PermanentRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException" ->
          mapRedirect(error);
      default -> null;
    };
  }

  private ObjectResult mapNoSuchKey(ObjectRequest request, S3Exception error) {
    return switch (request) {
      case ObjectRequest.Get _, ObjectRequest.Replace _ -> new ObjectResult.Absent();
      case ObjectRequest.Delete _ -> new ObjectResult.Deleted();
      case ObjectRequest.Create _, ObjectRequest.Put _, ObjectRequest.List _ ->
          unknownOutcome(error);
    };
  }

  private ObjectResult mapAccessDenied(ObjectRequest request, S3Exception error) {
    String action =
        switch (request) {
          case ObjectRequest.Get get -> "s3:GetObject";
          case ObjectRequest.Create create -> "s3:PutObject";
          case ObjectRequest.Replace replace -> "s3:PutObject";
          case ObjectRequest.Put put -> "s3:PutObject";
          case ObjectRequest.Delete delete -> "s3:DeleteObject";
          case ObjectRequest.List list -> "s3:ListBucket";
        };
    String errorText = errorText(error);
    String permissions =
        "s3:GetObject, s3:PutObject and s3:DeleteObject on the prefix and s3:ListBucket";
    permissions += " on the bucket (without it, a missing object is reported as access denied)";
    if (errorText.contains("kms:")) {
      permissions = "kms:Decrypt and kms:GenerateDataKey on the key that encrypts the bucket";
    } else if (errorText.contains("s3express:")) {
      permissions = "s3express:CreateSession on the bucket";
    }
    return refused(
        "access denied for %s on %s (%s); grant %s"
            .formatted(action, request.key(), errorText, permissions));
  }

  private ObjectResult mapRedirect(S3Exception error) {
    Optional<String> region = header(error, "x-amz-bucket-region");
    if (region.isPresent()) {
      return refused("wrong region; set the region to %s".formatted(region.get()));
    }
    return refused(
        header(error, "Location")
            .map(to -> "the endpoint redirects to %s; correct the endpoint".formatted(to))
            .orElse(
                "wrong region or endpoint (%s); check both settings".formatted(errorText(error))));
  }

  private ObjectResult outOfSpace(S3Exception error) {
    return new ObjectResult.Refused(
        "bucket %s: out of space (%s); free some space or raise its quota"
            .formatted(location, errorText(error)),
        true);
  }

  private ObjectResult refused(String reason) {
    return new ObjectResult.Refused("bucket " + location + ": " + reason);
  }

  private ObjectResult unknownOutcome(S3Exception error) {
    return new ObjectResult.Unclear(location + ": " + errorText(error));
  }

  /**
   * Returns true if a successful response is an HTML page, such as a gateway's login or maintenance
   * page. In that case, the request may not have reached the store.
   */
  static boolean isHtml(SdkHttpResponse response) {
    return response
        .firstMatchingHeader("Content-Type")
        .filter(type -> type.toLowerCase(Locale.ROOT).startsWith("text/html"))
        .isPresent();
  }

  private static String errorCode(S3Exception error) {
    AwsErrorDetails details = error.awsErrorDetails();
    String code = details == null ? null : details.errorCode();
    return code == null ? "" : code;
  }

  /** Returns the response's error code and message, or its status if it has no code. */
  private static String errorText(S3Exception error) {
    AwsErrorDetails details = error.awsErrorDetails();
    String message = details == null ? null : details.errorMessage();
    String code = errorCode(error);
    if (!code.isEmpty()) {
      return message == null || message.isBlank() ? code : code + ": " + message.strip();
    }
    return "HTTP "
        + error.statusCode()
        + " without an S3 error code"
        + header(error, "Server").map(name -> ", from " + name).orElse("");
  }

  private static Optional<String> header(S3Exception error, String name) {
    return Optional.ofNullable(error.awsErrorDetails())
        .map(AwsErrorDetails::sdkHttpResponse)
        .flatMap(response -> response.firstMatchingHeader(name));
  }

  /** Returns the root cause's message. The SDK wraps network errors several times. */
  private static String rootCauseMessage(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; depth < CAUSE_DEPTH_MAX && cause.getCause() != null; depth++) {
      cause = cause.getCause();
    }
    String message = cause.getMessage();
    if (message != null && !message.isBlank()) {
      return message;
    }
    return cause
        .getClass()
        .getSimpleName()
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }
}
