// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The headers that are stored with an object, and come back with it. */
final class KeptHeaders {
  private static final String METADATA = "x-amz-meta-";
  private static final String CONTENT_TYPE = "content-type";

  /** Of an object that has not said it: so nothing is to be remembered of most objects. */
  private static final String TYPE_BY_DEFAULT = "application/octet-stream";

  private static final List<String> NAMES =
      List.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          CONTENT_TYPE,
          "expires");

  private KeptHeaders() {}

  /** Those that a request brings, in small letters. */
  static SortedMap<String, String> of(S3Request request) {
    SortedMap<String, String> kept = new TreeMap<>();
    for (Map.Entry<String, List<String>> header : request.headers().entrySet()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.startsWith(METADATA) || NAMES.contains(name)) {
        kept.put(name, String.join(",", header.getValue()));
      }
    }
    String encoding = kept.remove("content-encoding");
    String lasting = encoding == null ? "" : withoutTransfer(encoding);
    if (!lasting.isEmpty()) {
      kept.put("content-encoding", lasting);
    }
    kept.remove(CONTENT_TYPE, TYPE_BY_DEFAULT);
    return kept;
  }

  /** Bodies in signed chunks call that an encoding, which is undone on arrival. */
  private static String withoutTransfer(String encodings) {
    List<String> left = new ArrayList<>();
    for (String encoding : encodings.split(",")) {
      if (!encoding.trim().equals("aws-chunked") && !encoding.isBlank()) {
        left.add(encoding.trim());
      }
    }
    return String.join(", ", left);
  }

  /** Gives them back; a reader may ask for others by {@code response-content-type} and so on. */
  static void answer(S3Request request, StoredObject object, S3Response response) {
    var unused = response.with(CONTENT_TYPE, TYPE_BY_DEFAULT);
    object.headers().forEach(response::with);
    for (String name : NAMES) {
      if (request.has("response-" + name)) {
        unused = response.with(name, request.parameter("response-" + name));
      }
    }
  }
}
