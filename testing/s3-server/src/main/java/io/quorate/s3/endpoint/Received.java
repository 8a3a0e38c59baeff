// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * Content that was received, with its ETag: as at Amazon S3 it is the MD5 of the bytes, with which
 * tools compare their files.
 *
 * @param etag in quotes
 * @param parts sizes of the parts in which it came; empty: it came as one
 */
record Received(Content content, String etag, List<Long> parts) {

  /** Takes in all that a stream has. */
  static Received from(InputStream in, Storage storage) throws IOException, S3Error {
    DigestInputStream digested = new DigestInputStream(in, Checksums.digest("MD5"));
    Content content = storage.receive(digested);
    return new Received(content, quoted(digested.getMessageDigest().digest()), List.of());
  }

  /** The ETag of all that a stream has. */
  static String etag(InputStream in) throws IOException {
    DigestInputStream digested = new DigestInputStream(in, Checksums.digest("MD5"));
    long unused = digested.transferTo(OutputStream.nullOutputStream());
    return quoted(digested.getMessageDigest().digest());
  }

  static String quoted(byte[] md5) {
    return '"' + HexFormat.of().formatHex(md5) + '"';
  }

  byte[] md5Bytes() {
    return HexFormat.of().parseHex(etag, 1, etag.length() - 1);
  }

  /** As the header {@code Content-MD5} has it. */
  String md5() {
    return Base64.getEncoder().encodeToString(md5Bytes());
  }
}
