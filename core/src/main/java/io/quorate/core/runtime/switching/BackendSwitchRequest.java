// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.UUID;

/** A request about a backend switch, which is sent with {@code Gateway.Subject.SWITCH}. */
public sealed interface BackendSwitchRequest {
  /** Requests the replica's {@link BackendSwitchStatus}. */
  record Status() implements BackendSwitchRequest {}

  /**
   * Requests the status, and announces that the sender's own has changed. A replica that lacks its
   * group id then polls that member at once.
   */
  record Announce(NodeId sender) implements BackendSwitchRequest {}

  /**
   * Asks whether the replica can switch to a backend. The response is a {@link
   * BackendSwitchCheckResponse}.
   */
  record Check(BackendSpec target, Configuration members) implements BackendSwitchRequest {}

  /**
   * Asks the leader to seal the log. The leader responds when it has applied the seal. At most one
   * seal takes effect for each generation, so the request can safely be retried.
   */
  record Commit(LogSeal seal) implements BackendSwitchRequest {}

  /**
   * Accesses a temporary object in the target's object store. The response is a problem in UTF-8,
   * or is empty on success.
   */
  record Marker(BackendSpec target, UUID id, Action action) implements BackendSwitchRequest {
    /** The operation on the object. The names are sent over the network. */
    public enum Action {
      WRITE,
      READ,
      DELETE
    }
  }

  /** Encodes this request. */
  default byte[] encode() {
    ByteWriter out = new ByteWriter();
    switch (this) {
      case Status status -> out.putByte(1);
      case Announce announce -> out.putByte(5).putText(announce.sender().value());
      case Check check -> {
        check.target().writeTo(out.putByte(2));
        check.members().writeTo(out);
      }
      case Commit commit -> out.putByte(3).putBytes(commit.seal().encode());
      case Marker marker -> {
        marker.target().writeTo(out.putByte(4));
        out.putUuid(marker.id()).putText(marker.action().name());
      }
    }
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  static BackendSwitchRequest decode(byte[] bytes) {
    ByteReader<IllegalArgumentException> in = ByteReader.of(bytes, "the switch request");
    int type = in.getByte();
    return switch (type) {
      case 1 -> new Status();
      case 2 -> new Check(BackendSpec.readFrom(in), Configuration.readFrom(in));
      case 3 -> new Commit(LogSeal.decode(in.getBytes()));
      case 4 ->
          new Marker(BackendSpec.readFrom(in), in.getUuid(), Marker.Action.valueOf(in.getText()));
      case 5 -> new Announce(NodeId.of(in.getText()));
      default -> throw new IllegalArgumentException("unknown switch request type " + type);
    };
  }
}
