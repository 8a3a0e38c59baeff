// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import com.google.protobuf.MessageLite;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.MessageCodec.WireMessage;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes and parses frames. The table shows those between replicas. Those of clients have the same
 * first 8 bytes, followed by a handshake or a {@link RecordBatch}.
 *
 * <pre>
 * offset  bytes
 *      0      1  kind: 1 handshake, 2 messages
 *      4      4  CRC32C of everything after it, except the attachments
 *      8         kind 1: a PeerHello
 *      8      4  kind 2: length of the table
 *     12      4          length of all heads
 *     16                 table: for each message, the length of its head (4), the number of
 *                        attachments (4), and the length of each attachment (4)
 *                        heads, concatenated
 *                        attachments, concatenated
 * </pre>
 *
 * <p>Attachments are log entries or snapshot chunks, which have their own checksums. They are
 * written directly from their backing arrays. Each is read into a new array of exactly the right
 * size, because that array then backs the entry.
 */
public final class FrameCodec {
  private static final int HELLO = 1;
  private static final int MESSAGES = 2;
  private static final int CRC_AT = 4;
  static final int PREFIX_BYTES = 8;
  private static final int TABLE_AT = 16;

  private FrameCodec() {}

  /** Encodes a handshake. */
  public static FrameStream encodeHello(MessageLite hello) {
    byte[] body = hello.toByteArray();
    byte[] frame = new byte[PREFIX_BYTES + body.length];
    System.arraycopy(body, 0, frame, PREFIX_BYTES, body.length);
    return withPrefix(HELLO, frame, frame.length);
  }

  /** Encodes calls or responses, without copying them. */
  public static FrameStream encodeRecords(RecordBatch records) {
    return withPrefix(MESSAGES, records.bytes(), records.length());
  }

  private static FrameStream withPrefix(int kind, byte[] frame, int length) {
    Bytes.putInt(frame, 0, kind);
    Bytes.putInt(frame, CRC_AT, Checksums.crc32c(frame, PREFIX_BYTES, length - PREFIX_BYTES));
    return FrameStream.of(frame, length);
  }

  /** Encodes protocol messages, without copying them. */
  public static FrameStream encodeMessages(List<WireMessage> messages) {
    int tableBytes = 0;
    int headsBytes = 0;
    int attachments = 0;
    for (WireMessage message : messages) {
      tableBytes += 8 + 4 * message.attachments().size();
      headsBytes += message.head().length;
      attachments += message.attachments().size();
    }
    byte[] front = new byte[TABLE_AT + tableBytes];
    front[0] = MESSAGES;
    Bytes.putInt(front, 8, tableBytes);
    Bytes.putInt(front, 12, headsBytes);
    byte[][] parts = new byte[1 + messages.size() + attachments][];
    parts[0] = front;
    int headPart = 1;
    int attachmentPart = 1 + messages.size();
    int at = TABLE_AT;
    for (WireMessage message : messages) {
      parts[headPart++] = message.head();
      Bytes.putInt(front, at, message.head().length);
      Bytes.putInt(front, at + 4, message.attachments().size());
      at += 8;
      for (byte[] attachment : message.attachments()) {
        parts[attachmentPart++] = attachment;
        Bytes.putInt(front, at, attachment.length);
        at += 4;
      }
    }
    CRC32C crc = new CRC32C();
    crc.update(front, PREFIX_BYTES, front.length - PREFIX_BYTES);
    for (WireMessage message : messages) {
      crc.update(message.head());
    }
    Bytes.putInt(front, CRC_AT, (int) crc.getValue());
    return new FrameStream(parts, parts[parts.length - 1].length);
  }

  static Frame parseClient(InputStream in) throws IOException {
    return parseWhole(readExactly(in, in.available()));
  }

  static Frame parsePeer(InputStream in) throws IOException {
    byte[] prefix = in.readNBytes(PREFIX_BYTES);
    if (prefix.length == PREFIX_BYTES && prefix[0] == MESSAGES) {
      return parseMessages(prefix, in);
    }
    byte[] frame = Arrays.copyOf(prefix, prefix.length + in.available());
    in.readNBytes(frame, prefix.length, frame.length - prefix.length);
    return parseWhole(frame);
  }

  /** Parses a frame whose checksum covers all of its content. */
  private static Frame parseWhole(byte[] frame) {
    if (frame.length < PREFIX_BYTES) {
      return new Frame.Malformed("a truncated frame of " + frame.length + " bytes");
    }
    if (Bytes.getInt(frame, CRC_AT)
        != Checksums.crc32c(frame, PREFIX_BYTES, frame.length - PREFIX_BYTES)) {
      return new Frame.Malformed("a frame with an invalid checksum");
    }
    return switch (frame[0]) {
      case HELLO -> new Frame.Hello(Arrays.copyOfRange(frame, PREFIX_BYTES, frame.length));
      case MESSAGES -> {
        RecordBatch records = RecordBatch.wrap(frame);
        yield records.isWellFormed()
            ? new Frame.Records(records)
            : new Frame.Malformed("a frame with invalid record lengths");
      }
      default -> new Frame.Malformed("a frame of unknown type " + frame[0]);
    };
  }

  /**
   * Reads bytes that are already available, copying them only once. {@code readNBytes(length)}
   * would copy large reads twice.
   */
  private static byte[] readExactly(InputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    int read = in.readNBytes(bytes, 0, length);
    return read == length ? bytes : Arrays.copyOf(bytes, read);
  }

  private static Frame parseMessages(byte[] prefix, InputStream in) throws IOException {
    byte[] sizes = in.readNBytes(8);
    if (sizes.length < 8) {
      return new Frame.Malformed("a frame with a truncated header");
    }
    int tableBytes = Bytes.getInt(sizes, 0);
    int headsBytes = Bytes.getInt(sizes, 4);
    if (tableBytes < 0 || headsBytes < 0 || (long) tableBytes + headsBytes > in.available()) {
      return new Frame.Malformed("a frame with invalid section lengths");
    }
    byte[] front = in.readNBytes(tableBytes + headsBytes);
    CRC32C crc = new CRC32C();
    crc.update(sizes);
    crc.update(front);
    if (Bytes.getInt(prefix, CRC_AT) != (int) crc.getValue()) {
      return new Frame.Malformed("a frame with an invalid checksum");
    }
    List<WireMessage> messages = new ArrayList<>();
    int head = tableBytes;
    for (int at = 0; at < tableBytes; ) {
      int headBytes = at + 8 <= tableBytes ? Bytes.getInt(front, at) : -1;
      int count = headBytes >= 0 ? Bytes.getInt(front, at + 4) : -1;
      if (count < 0
          || headBytes > front.length - head
          || count > (tableBytes - at - 8) / Integer.BYTES) {
        return new Frame.Malformed("a frame with an invalid message table");
      }
      at += 8;
      List<byte[]> attachments = new ArrayList<>(count);
      for (int i = 0; i < count; i++, at += 4) {
        int length = Bytes.getInt(front, at);
        if (length < 0 || length > in.available()) {
          return new Frame.Malformed("a frame with invalid attachment lengths");
        }
        attachments.add(readExactly(in, length));
      }
      messages.add(new WireMessage(Arrays.copyOfRange(front, head, head + headBytes), attachments));
      head += headBytes;
    }
    if (head != front.length || in.available() != 0) {
      return new Frame.Malformed("a frame with trailing bytes");
    }
    return new Frame.Messages(messages);
  }
}
