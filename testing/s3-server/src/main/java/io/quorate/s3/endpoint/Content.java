// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;

/** Bytes that were received: of an object, or of what may become one. */
interface Content {
  long size();

  /**
   * Reads a part. What was opened stays readable, also when the object is replaced.
   *
   * @param from first byte
   * @param count bytes, all of which are there
   */
  InputStream open(long from, long count) throws IOException;

  /** The same bytes under another name, for longer than a request: this one may be discarded. */
  Content claim() throws IOException;

  /** Nobody needs them. An object that was made of them is not touched. */
  void discard();
}
