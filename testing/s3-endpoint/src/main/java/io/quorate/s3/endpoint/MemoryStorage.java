// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.io.ByteSource;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Stores objects in memory. They are lost when the server stops. */
final class MemoryStorage implements ContentStorage {
  /** The storage for request bodies that are XML documents rather than object content. */
  static final MemoryStorage FOR_DOCUMENTS = new MemoryStorage();

  /** The maximum body size of one request. */
  private static final int BYTES_MAX = 256 << 20;

  private record MemoryContent(ByteSource bytes, long size) implements ObjectContent {}

  private static S3ErrorException insufficientStorage() {
    return new S3ErrorException(
        507,
        "InsufficientStorage",
        "the server is out of memory; restart it with --folder to store objects on disk");
  }

  @Override
  public ObjectContent receive(InputStream in) throws IOException, S3ErrorException {
    byte[] bytes;
    try {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (OutOfMemoryError e) {
      throw insufficientStorage();
    }
    if (bytes.length > BYTES_MAX) {
      throw S3ErrorException.tooLarge(
          ("the request exceeds %s MiB; use a multipart upload, or start the server "
                  + "with --folder")
              .formatted(BYTES_MAX >> 20));
    }
    return new MemoryContent(ByteSource.wrap(bytes), bytes.length);
  }

  @Override
  public ObjectContent concatenate(List<ObjectContent> parts) {
    return new MemoryContent(
        ByteSource.concat(parts.stream().map(ObjectContent::bytes).toList()),
        parts.stream().mapToLong(ObjectContent::size).sum());
  }
}
