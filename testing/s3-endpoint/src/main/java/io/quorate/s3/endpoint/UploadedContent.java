// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * Received content and its ETag. As in Amazon S3, the ETag of a single upload is the MD5 of its
 * bytes, which tools use to compare files.
 *
 * @param etag the ETag, in quotes
 * @param parts the part sizes of a multipart upload, or empty for a single upload
 */
record UploadedContent(ObjectContent content, String etag, List<Long> parts) {

  /** Reads a whole stream into storage. */
  static UploadedContent from(InputStream in, ContentStorage storage)
      throws IOException, S3ErrorException {
    DigestInputStream digested = new DigestInputStream(in, Checksums.digest("MD5"));
    ObjectContent content = storage.receive(digested);
    return new UploadedContent(content, quoted(digested.getMessageDigest().digest()), List.of());
  }

  static String quoted(byte[] md5) {
    return '"' + HexFormat.of().formatHex(md5) + '"';
  }

  byte[] md5Bytes() {
    return HexFormat.of().parseHex(etag, 1, etag.length() - 1);
  }

  /** Returns the MD5 in the format of the {@code Content-MD5} header. */
  String md5() {
    return Base64.getEncoder().encodeToString(md5Bytes());
  }
}
