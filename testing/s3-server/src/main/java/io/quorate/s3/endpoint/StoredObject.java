// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One object.
 *
 * @param etag in quotes; null: the MD5 of the bytes, which nobody has asked for yet
 * @param modified to the millisecond
 * @param headers that came with it and are given back, in small letters
 * @param parts sizes of the parts in which it came; empty: it came as one
 */
record StoredObject(
    Content content,
    @Nullable String etag,
    Instant modified,
    SortedMap<String, String> headers,
    List<Long> parts) {

  private static final int QUICKLY_READ_BYTES = 4 << 20;

  StoredObject withEtag(String other) {
    return new StoredObject(content, other, modified, headers, parts);
  }

  StoredObject withContent(Content other) {
    return new StoredObject(other, etag, modified, headers, parts);
  }

  /** Whether there is more to remember than bytes and time, or an ETag that takes time to find. */
  boolean described() {
    return !headers.isEmpty() || !parts.isEmpty() || content.size() > QUICKLY_READ_BYTES;
  }
}
