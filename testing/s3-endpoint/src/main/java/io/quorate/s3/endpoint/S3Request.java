// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request.
 *
 * @param path the raw path, for error responses
 * @param bucket the bucket, or empty for a service-level request
 * @param key the object key, or empty for a bucket-level request
 * @param query the query parameters, excluding signature and client-only parameters
 */
record S3Request(
    String method,
    String path,
    String bucket,
    String key,
    Map<String, String> query,
    Headers headers,
    UploadedContent body) {

  private static final String VIRTUAL_HOST_SUFFIX = ".localhost";
  private static final int WEEK_SECONDS = 604_800;

  /**
   * Query parameters that are ignored: the informational operation name and the legacy signature
   * parameters.
   */
  private static final Set<String> IGNORED_PARAMETERS =
      Set.of("x-id", "AWSAccessKeyId", "Signature", "Expires");

  /**
   * Reads a request and its whole body.
   *
   * @param storage receives the body if it is an object or part
   */
  static S3Request read(HttpExchange exchange, ContentStorage storage)
      throws IOException, S3ErrorException {
    String path = exchange.getRequestURI().getRawPath();
    String resource = path.substring(1);
    String host = exchange.getRequestHeaders().getFirst("Host");
    String name = host == null ? "" : host.replaceFirst(":\\d*$", "").toLowerCase(Locale.ROOT);
    if (name.endsWith(VIRTUAL_HOST_SUFFIX)) {
      resource = name.substring(0, name.length() - VIRTUAL_HOST_SUFFIX.length()) + "/" + resource;
    }
    int slash = resource.indexOf('/');
    String bucket = slash < 0 ? resource : resource.substring(0, slash);
    String key = slash < 0 ? "" : resource.substring(slash + 1);
    String method = exchange.getRequestMethod();
    boolean stores = method.equals("PUT") && !key.isEmpty();
    UploadedContent body;
    try (InputStream in = exchange.getRequestBody()) {
      body =
          RequestBodyReader.read(
              exchange.getRequestHeaders(), in, stores ? storage : MemoryStorage.FOR_DOCUMENTS);
    }
    return new S3Request(
        method,
        path,
        decodePath(bucket),
        decodePath(key),
        query(exchange.getRequestURI().getRawQuery()),
        exchange.getRequestHeaders(),
        body);
  }

  @Nullable String header(String name) {
    return headers.getFirst(name);
  }

  boolean has(String parameter) {
    return query.containsKey(parameter);
  }

  /** Returns a query parameter, or an empty string if it is absent. */
  String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  boolean isListing() {
    return method.equals("GET") && key.isEmpty();
  }

  boolean isWrite() {
    return !method.equals("GET") && !method.equals("HEAD");
  }

  boolean isConditionalWrite() {
    return isWrite() && (header("If-Match") != null || header("If-None-Match") != null);
  }

  /**
   * Returns the key that identifies the object across all buckets, in the form {@code bucket/key}.
   */
  String storedKey() {
    return bucket + "/" + key;
  }

  /** Returns the body of a request that carries an XML document instead of object content. */
  byte[] document() throws S3ErrorException {
    try {
      return body.content().bytes().read();
    } catch (IOException e) {
      throw S3ErrorException.of(e);
    }
  }

  /** Rejects every version ID except "null", the only version of an unversioned object. */
  static void requireNullVersion(String versionId) throws S3ErrorException {
    if (!versionId.equals("null")) {
      throw new S3ErrorException(404, "NoSuchVersion", "The specified version does not exist.");
    }
  }

  private static Map<String, String> query(@Nullable String raw) throws S3ErrorException {
    Map<String, String> query = new TreeMap<>();
    for (String part : raw == null || raw.isEmpty() ? new String[0] : raw.split("&")) {
      String[] pair = part.split("=", 2);
      String name = decode(pair[0]);
      String value = pair.length < 2 ? "" : decode(pair[1]);
      if (name.equals("X-Amz-Expires")) {
        validateExpiry(value);
      }
      if (!name.toLowerCase(Locale.ROOT).startsWith("x-amz-")
          && !IGNORED_PARAMETERS.contains(name)) {
        query.put(name, value);
      }
    }
    return query;
  }

  /**
   * Rejects a presigned URL whose validity period is outside the range that S3 allows. The
   * signature and the expiry time itself are not checked.
   */
  private static void validateExpiry(String seconds) throws S3ErrorException {
    if (!seconds.matches("\\d{1,6}")
        || Integer.parseInt(seconds) < 1
        || Integer.parseInt(seconds) > WEEK_SECONDS) {
      throw new S3ErrorException(
          403,
          "AuthorizationQueryParametersError",
          "X-Amz-Expires must be between 1 and 604800 seconds, was " + seconds);
    }
  }

  /** Decodes a URL path, in which a plus sign is literal, unlike in a query. */
  static String decodePath(String raw) throws S3ErrorException {
    return decode(raw.replace("+", "%2B"));
  }

  private static String decode(String raw) throws S3ErrorException {
    try {
      return URLDecoder.decode(raw, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new S3ErrorException(400, "InvalidURI", "Couldn't parse the specified URI.");
    }
  }
}
