// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.core.log.Bytes;
import java.util.Arrays;

/**
 * A frame of calls or responses, with a cursor. Records are written and read in place, without
 * allocating an object for each.
 *
 * <pre>
 * offset  bytes  of each record, after the frame's 8-byte prefix
 *      0      1  record type: see {@link RecordType}
 *      1      1  detail: command kind, read consistency, admin request type or refusal code
 *      2      2  in a refusal, length of the leader's name at the start of the payload
 *      4      4  length of the payload
 *      8      8  tag, a 32-bit value chosen by the client and echoed in the response
 *     16      8  session | read consistency argument | index
 *     24      8  sequence | epoch
 *     32      8  sequence number below which results are acknowledged
 *     40         payload: command, query, target of a request, result, or name and text
 * </pre>
 *
 * <p>This class is not thread-safe.
 */
public final class RecordBatch {
  /** The size of a record header in bytes. */
  public static final int HEADER_BYTES = 40;

  private static final int PREFIX_BYTES = FrameCodec.PREFIX_BYTES;

  /** The kinds of records. */
  public static final class RecordType {
    /** A command. The detail byte is the number of its {@link io.quorate.core.log.CommandKind}. */
    public static final int COMMAND = 1;

    /**
     * A read. The detail byte is the consistency level: 1 for linearizable, 2 for lease, 3 for
     * bounded (the argument is in nanoseconds) and 4 for local (the argument is a log index).
     */
    public static final int READ = 2;

    /**
     * An admin request. The detail byte is 1 for a leadership transfer, 2 for a snapshot and 3 for
     * a membership change.
     */
    public static final int ADMIN = 3;

    /** A successful response with a result. */
    public static final int DONE = 4;

    /** An error response. The detail byte is the error number defined by {@link RefusalCodec}. */
    public static final int REFUSED = 5;

    /**
     * A query that does not go to the state machine. The detail byte is the number of its {@link
     * io.quorate.core.port.Gateway.Subject}.
     */
    public static final int ASK = 6;

    /**
     * Sets the group ID for the session commands that follow. The ID is in the session field, and
     * there is no response.
     */
    public static final int GROUP = 7;

    /**
     * Replaces the expected group ID of the handshake for all calls that follow. It is encoded like
     * {@link #GROUP}. The next field holds the highest index that the client has seen.
     */
    public static final int EXPECTED_GROUP = 8;

    /**
     * Updates the stream's table of nonces. The two fields after the session hold the nonce, and
     * the detail byte is 1, or 0 for no nonce.
     */
    public static final int NONCE = 9;

    private RecordType() {}
  }

  private byte[] bytes;
  private int length;
  private int at;
  private int next = PREFIX_BYTES;

  /** Creates an empty frame with an initial capacity of about {@code expectedBytes}. */
  public RecordBatch(int expectedBytes) {
    bytes = new byte[PREFIX_BYTES + expectedBytes];
    length = PREFIX_BYTES;
  }

  private RecordBatch(byte[] bytes, int length) {
    this.bytes = bytes;
    this.length = length;
  }

  static RecordBatch wrap(byte[] frame) {
    return new RecordBatch(frame, frame.length);
  }

  /** Returns the encoded size of a record. */
  public static int sizeOf(int payloadBytes) {
    return HEADER_BYTES + payloadBytes;
  }

  /** Appends a record. The payload is copied. */
  public void append(
      int type,
      int detail,
      long tag,
      long first,
      long second,
      long third,
      byte[] payload,
      int offset,
      int payloadBytes) {
    int needed = length + HEADER_BYTES + payloadBytes;
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
    }
    bytes[length] = (byte) type;
    bytes[length + 1] = (byte) detail;
    bytes[length + 2] = 0;
    bytes[length + 3] = 0;
    Bytes.putInt(bytes, length + 4, payloadBytes);
    Bytes.putLong(bytes, length + 8, tag);
    Bytes.putLong(bytes, length + 16, first);
    Bytes.putLong(bytes, length + 24, second);
    Bytes.putLong(bytes, length + 32, third);
    System.arraycopy(payload, offset, bytes, length + HEADER_BYTES, payloadBytes);
    at = length;
    length = needed;
  }

  /**
   * Sets the length of the leader name at the start of the last appended record's payload. The
   * length must be less than 64 KiB.
   */
  void nameBytes(int nameBytes) {
    bytes[at + 2] = (byte) nameBytes;
    bytes[at + 3] = (byte) (nameBytes >> 8);
  }

  /** Empties the frame for reuse. */
  public void clear() {
    length = PREFIX_BYTES;
    rewind();
  }

  /** Returns the length of the frame in bytes. */
  public int length() {
    return length;
  }

  /** Returns the size of the backing array. */
  public int capacity() {
    return bytes.length;
  }

  /**
   * Returns the backing array, which includes all payloads. It is valid until the frame changes.
   */
  public byte[] bytes() {
    return bytes;
  }

  boolean isWellFormed() {
    int position = PREFIX_BYTES;
    while (position < length) {
      int payloadBytes = length - position < HEADER_BYTES ? -1 : Bytes.getInt(bytes, position + 4);
      if (payloadBytes < 0 || payloadBytes > length - position - HEADER_BYTES) {
        return false;
      }
      position += HEADER_BYTES + payloadBytes;
    }
    return true;
  }

  /** Resets the cursor to before the first record. */
  public void rewind() {
    next = PREFIX_BYTES;
  }

  /** Moves to the next record. Returns false if there is none. */
  public boolean advance() {
    if (next >= length) {
      return false;
    }
    at = next;
    next = at + HEADER_BYTES + payloadBytes();
    return true;
  }

  /** Returns the record type: a {@link RecordType} constant, or a value unknown to this release. */
  public int type() {
    return bytes[at];
  }

  /**
   * Returns the record's detail byte: the kind of a command, the consistency level of a read, the
   * type of an admin request or query, or the code of an error.
   */
  public int detail() {
    return bytes[at + 1];
  }

  /** Returns the client-assigned ID of the call. */
  public long tag() {
    return Bytes.getLong(bytes, at + 8);
  }

  /**
   * Returns the session ID of a command, the consistency argument of a read, the log index of a
   * result, or the group ID of a {@code GROUP} record.
   */
  public long first() {
    return Bytes.getLong(bytes, at + 16);
  }

  /** Returns a command's sequence number or a result's epoch. */
  public long second() {
    return Bytes.getLong(bytes, at + 24);
  }

  /** Returns the sequence number below which the client has acknowledged all results. */
  public long third() {
    return Bytes.getLong(bytes, at + 32);
  }

  /** Returns the offset of the payload in {@link #bytes}. */
  public int payloadOffset() {
    return at + HEADER_BYTES;
  }

  /** Returns the length of the payload. */
  public int payloadBytes() {
    return Bytes.getInt(bytes, at + 4);
  }

  /** Returns a copy of the payload. */
  public byte[] payload() {
    return Arrays.copyOfRange(bytes, payloadOffset(), payloadOffset() + payloadBytes());
  }

  int nameBytes() {
    return (bytes[at + 2] & 0xff) | (bytes[at + 3] & 0xff) << 8;
  }
}
