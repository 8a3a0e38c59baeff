// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An object and its metadata.
 *
 * @param etag the quoted ETag, or null if the content's MD5 has not been computed yet
 * @param modified the modification time, with millisecond precision
 * @param headers the stored headers, with lowercase names
 * @param parts the part sizes of a multipart upload, or empty for a single upload
 */
record StoredObject(
    ObjectContent content,
    @Nullable String etag,
    Instant modified,
    SortedMap<String, String> headers,
    List<Long> parts) {

  private static final int SMALL_OBJECT_BYTES = 4 << 20;

  StoredObject withEtag(String other) {
    return new StoredObject(content, other, modified, headers, parts);
  }

  StoredObject withContent(ObjectContent other) {
    return new StoredObject(other, etag, modified, headers, parts);
  }

  /**
   * Returns true if the object needs a metadata file because it has stored headers, parts, or an
   * ETag that is expensive to recompute.
   */
  boolean needsMetadataFile() {
    return !headers.isEmpty() || !parts.isEmpty() || content.size() > SMALL_OBJECT_BYTES;
  }
}
