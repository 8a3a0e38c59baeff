// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP response.
 *
 * @param status the status code, or 0 to close the connection without responding
 * @param length the length of the body in bytes
 */
record S3Response(int status, Map<String, String> headers, InputStream body, long length) {

  /** Returns a special response that makes the server close the connection without responding. */
  static S3Response none() {
    return empty(0);
  }

  boolean isNone() {
    return status == 0;
  }

  static S3Response empty(int status) {
    return new S3Response(status, new TreeMap<>(), InputStream.nullInputStream(), 0);
  }

  S3Response with(String header, String value) {
    headers.put(header, value);
    return this;
  }
}
