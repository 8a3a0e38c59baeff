// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Stores objects in memory. They are lost when the server stops. */
final class MemoryStorage implements ContentStorage {
  /** The storage for request bodies that are XML documents rather than object content. */
  static final MemoryStorage FOR_DOCUMENTS = new MemoryStorage();

  /** The maximum body size of one request. */
  private static final int BYTES_MAX = 256 << 20;

  /** Content held as the byte arrays in which it was uploaded. */
  private record MemoryContent(List<byte[]> chunks, long size) implements ObjectContent {
    @Override
    public InputStream open(long from, long count) {
      List<InputStream> parts = new ArrayList<>();
      long start = 0;
      for (byte[] piece : chunks) {
        long first = Math.max(from, start) - start;
        long end = Math.min(from + count, start + piece.length) - start;
        if (first < end) {
          parts.add(new ByteArrayInputStream(piece, (int) first, (int) (end - first)));
        }
        start += piece.length;
      }
      return parts.size() == 1
          ? parts.get(0)
          : new SequenceInputStream(Collections.enumeration(parts));
    }

    @Override
    public ObjectContent claim() {
      return this;
    }

    @Override
    public void discard() {}
  }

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
    return new MemoryContent(List.of(bytes), bytes.length);
  }

  @Override
  public ObjectContent concatenate(List<ObjectContent> parts) {
    List<byte[]> chunks = new ArrayList<>();
    long size = 0;
    for (ObjectContent part : parts) {
      chunks.addAll(((MemoryContent) part).chunks);
      size += part.size();
    }
    return new MemoryContent(chunks, size);
  }
}
