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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps refusals to and from their wire format. In a stream record, a refusal is encoded as a
 * numeric code. For a unary call, it is a gRPC status with that number in the trailers.
 *
 * <p>A status without the number comes from the transport rather than a replica.
 */
public final class RefusalCodec {
  private static final Metadata.Key<String> NUMBER =
      Metadata.Key.of("quorate-refusal", Metadata.ASCII_STRING_MARSHALLER);
  private static final int TEXT_BYTES_MAX = 4_096;

  private RefusalCodec() {}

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

  /** Converts a refusal to the status for a unary call. */
  public static StatusRuntimeException toStatus(Refusal refusal) {
    Metadata trailers = new Metadata();
    trailers.put(NUMBER, Integer.toString(refusal.code().number()));
    Status status =
        refusal.code().general() == RefusalCode.UNSUPPORTED
            ? Status.UNIMPLEMENTED
            : Status.UNAVAILABLE;
    return status.withDescription(refusal.text()).asRuntimeException(trailers);
  }

  /** Rejects a new call with the given refusal, and returns a no-op listener for it. */
  public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Refusal refusal) {
    StatusRuntimeException status = toStatus(refusal);
    call.close(status.getStatus(), status.getTrailers());
    return new ServerCall.Listener<>() {};
  }

  /** Like {@link #reject(ServerCall, Refusal)}, for a status that comes from the transport. */
  public static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Decodes the result of {@link #toStatus}. Returns null if the status is not from a replica. */
  public static @Nullable Refusal fromTrailers(Status status, Metadata trailers) {
    String number = trailers.get(NUMBER);
    if (number == null) {
      return null;
    }
    RefusalCode code =
        RefusalCode.ofNumber(number.matches("[0-9]{1,9}") ? Integer.parseInt(number) : 0);
    return Refusal.of(code, Objects.requireNonNullElse(status.getDescription(), code.name()));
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
