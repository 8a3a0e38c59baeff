// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.NodeId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps refusals to and from their wire format. In a stream record, a refusal is encoded as a
 * numeric code. For a whole stream or a unary call, it is a gRPC status with that number in the
 * trailers.
 *
 * <p>A status without the number comes from the transport rather than a replica.
 */
public final class RefusalCodec {
  private static final Metadata.Key<String> NUMBER =
      Metadata.Key.of("quorate-refusal", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> LEADER =
      Metadata.Key.of("quorate-leader", Metadata.ASCII_STRING_MARSHALLER);
  private static final int TEXT_BYTES_MAX = 4_096;

  private RefusalCodec() {}

  private static Status.Code statusOf(RefusalCode code) {
    return switch (code) {
      case COMMAND_FAILED, NOT_COMMITTED -> Status.Code.ABORTED;
      case RESULT_DROPPED -> Status.Code.DATA_LOSS;
      case STALE_SEQUENCE -> Status.Code.ALREADY_EXISTS;
      case NOT_LEADER, EPOCH_OVER -> Status.Code.FAILED_PRECONDITION;
      case OVERLOADED, DISK_FULL, SESSION_LIMIT -> Status.Code.RESOURCE_EXHAUSTED;
      case TOO_LARGE -> Status.Code.INVALID_ARGUMENT;
      case OUT_OF_ORDER, WINDOW_FULL -> Status.Code.OUT_OF_RANGE;
      case SESSION_EXPIRED -> Status.Code.NOT_FOUND;
      case NOT_READY, SWITCHING, ROLLED_BACK, HALTED, CLOSED -> Status.Code.UNAVAILABLE;
      case UNSUPPORTED, NOT_AUTHORIZED, MALFORMED_COMMAND, VERSION_NOT_ACTIVE ->
          Status.Code.UNIMPLEMENTED;
      case INDETERMINATE -> Status.Code.UNKNOWN;
    };
  }

  /** Appends a refusal record, truncating a very long text. */
  public static void append(RecordBatch records, long tag, Refusal refusal) {
    byte[] text = refusal.text().getBytes(StandardCharsets.UTF_8);
    int textBytes = Math.min(text.length, TEXT_BYTES_MAX);
    NodeId leader = refusal.leader();
    byte[] name = leader == null ? new byte[0] : leader.value().getBytes(StandardCharsets.UTF_8);
    byte[] payload = Arrays.copyOf(name, name.length + textBytes);
    System.arraycopy(text, 0, payload, name.length, textBytes);
    int code = refusal.code().number();
    records.append(RecordBatch.RecordType.REFUSED, code, tag, 0, 0, 0, payload, 0, payload.length);
    records.nameBytes(name.length);
  }

  /** Decodes the batch's current record as a refusal. */
  public static Refusal read(RecordBatch records) {
    int nameBytes = Math.min(records.nameBytes(), records.payloadBytes());
    int from = records.payloadOffset();
    NodeId leader =
        nameBytes == 0 ? null : parseNodeId(decodeText(records.bytes(), from, nameBytes));
    String text = decodeText(records.bytes(), from + nameBytes, records.payloadBytes() - nameBytes);
    return new Refusal(RefusalCode.ofNumber(records.detail()), leader, text);
  }

  /** Converts a refusal to the status for a whole stream or a unary call. */
  public static StatusRuntimeException toStatus(Refusal refusal) {

    return new StatusRuntimeException(
        Status.fromCode(statusOf(refusal.code())).withDescription(refusal.text()),
        toTrailers(refusal));
  }

  /** Rejects a new call with the given refusal, and returns a no-op listener for it. */
  public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Refusal refusal) {
    call.close(toStatus(refusal).getStatus(), toTrailers(refusal));
    return new ServerCall.Listener<>() {};
  }

  /** Like {@link #reject(ServerCall, Refusal)}, for a status that comes from the transport. */
  public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Returns the trailers with a refusal's code and leader. */
  public static Metadata toTrailers(Refusal refusal) {
    Metadata trailers = new Metadata();
    trailers.put(NUMBER, Integer.toString(refusal.code().number()));
    NodeId leader = refusal.leader();
    if (leader != null) {
      trailers.put(LEADER, leader.value());
    }
    return trailers;
  }

  /**
   * Decodes a refusal encoded by {@link #toStatus} and {@link #toTrailers}. Returns null if the
   * status did not come from a replica.
   */
  public static @Nullable Refusal fromTrailers(Status status, @Nullable Metadata trailers) {
    String number = trailers == null ? null : trailers.get(NUMBER);
    if (number == null || trailers == null) {
      return null;
    }
    RefusalCode code;
    try {
      code = RefusalCode.ofNumber(Integer.parseInt(number));
    } catch (NumberFormatException e) {
      code = RefusalCode.INDETERMINATE;
    }
    String leader = trailers.get(LEADER);
    String text = status.getDescription() == null ? code.toString() : status.getDescription();
    return new Refusal(code, leader == null ? null : parseNodeId(leader), text);
  }

  /** Returns a human-readable description of a status. */
  public static String describe(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().toString());
    if (status.getDescription() != null) {
      text.append(": ").append(status.getDescription());
    }
    Throwable cause = status.getCause();
    if (cause != null && cause.getMessage() != null) {
      text.append(" (").append(cause.getMessage()).append(')');
    }
    return text.toString();
  }

  private static @Nullable NodeId parseNodeId(String text) {
    try {
      return NodeId.of(text);
    } catch (IllegalArgumentException e) {
      return null; // Ignore an invalid leader hint.
    }
  }

  private static String decodeText(byte[] bytes, int from, int length) {
    return new String(bytes, from, length, StandardCharsets.UTF_8);
  }
}
