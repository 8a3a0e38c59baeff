// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.io.ByteSource;
import java.io.IOException;
import java.io.InputStream;

/** The content of a stored object or of an upload in progress. */
interface ObjectContent {
  long size();

  ByteSource bytes();

  /**
   * Opens a range for reading. The stream stays valid even if the object is replaced.
   *
   * @param from the offset of the first byte
   * @param count the number of bytes; the range must lie within the content
   */
  default InputStream open(long from, long count) throws IOException {
    return bytes().slice(from, count).openStream();
  }

  /**
   * Transfers ownership of the bytes to a new instance that outlives the request. This instance may
   * then be discarded.
   */
  default ObjectContent claim() throws IOException {
    return this;
  }

  /** Releases the bytes. An object already created from them is not affected. */
  default void discard() {}
}
