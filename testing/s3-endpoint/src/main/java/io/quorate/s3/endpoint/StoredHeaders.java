// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The headers that are stored with an object and returned when it is read. */
final class StoredHeaders {
  private static final String METADATA = "x-amz-meta-";
  private static final String CONTENT_TYPE = "content-type";

  /** The default content type. It is not stored, so most objects need no metadata. */
  private static final String DEFAULT_CONTENT_TYPE = "application/octet-stream";

  private static final List<String> NAMES =
      List.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          CONTENT_TYPE,
          "expires");

  private StoredHeaders() {}

  /** Returns the request headers to store, with lowercase names. */
  static SortedMap<String, String> of(S3Request request) {
    SortedMap<String, String> kept = new TreeMap<>();
    for (Map.Entry<String, List<String>> header : request.headers().entrySet()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.startsWith(METADATA) || NAMES.contains(name)) {
        kept.put(name, String.join(",", header.getValue()));
      }
    }
    String encoding = kept.remove("content-encoding");
    String storedEncoding = encoding == null ? "" : stripAwsChunked(encoding);
    if (!storedEncoding.isEmpty()) {
      kept.put("content-encoding", storedEncoding);
    }
    kept.remove(CONTENT_TYPE, DEFAULT_CONTENT_TYPE);
    return kept;
  }

  /**
   * Removes {@code aws-chunked} from a list of content encodings, because the server decodes it
   * before storing the object.
   */
  private static String stripAwsChunked(String encodings) {
    List<String> left = new ArrayList<>();
    for (String encoding : encodings.split(",")) {
      if (!encoding.trim().equals("aws-chunked") && !encoding.isBlank()) {
        left.add(encoding.trim());
      }
    }
    return String.join(", ", left);
  }

  /**
   * Adds the stored headers to a response, with overrides such as {@code response-content-type}.
   */
  static void addToResponse(S3Request request, StoredObject object, S3Response response) {
    var _ = response.with(CONTENT_TYPE, DEFAULT_CONTENT_TYPE);
    object.headers().forEach(response::with);
    for (String name : NAMES) {
      if (request.has("response-" + name)) {
        var _ = response.with(name, request.parameter("response-" + name));
      }
    }
  }
}
