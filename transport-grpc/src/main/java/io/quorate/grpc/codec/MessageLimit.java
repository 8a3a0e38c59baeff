// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.Metadata;

/**
 * The header with which each side of a stream announces the largest frame that it accepts. A larger
 * frame would end the stream, and fail all other calls on it.
 */
public final class MessageLimit {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("quorate-message-bytes-max", Metadata.ASCII_STRING_MARSHALLER);

  /** An upper bound for the bytes that surround the payload of a frame's only record. */
  private static final int OVERHEAD_BYTES = 1 << 10;

  private MessageLimit() {}

  /** Returns the headers that announce a limit. */
  public static Metadata headers(int messageBytesMax) {
    Metadata headers = new Metadata();
    headers.put(KEY, Integer.toString(messageBytesMax));
    return headers;
  }

  /** Returns the announced limit, or the maximum if there is none. */
  public static int read(Metadata headers) {
    String limit = headers.get(KEY);
    return limit != null && limit.matches("[0-9]{1,10}")
        ? Math.clamp(Long.parseLong(limit), 0, Integer.MAX_VALUE)
        : Integer.MAX_VALUE;
  }

  /** Returns the size of the largest request or result that fits into a frame. */
  public static int payloadBytesMax(int messageBytesMax) {
    return Math.max(0, messageBytesMax - OVERHEAD_BYTES);
  }
}
