// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/**
 * A message that replicas exchange to compare their command results. The runtime handles it without
 * involving the backend.
 */
public sealed interface VerificationMessage extends ProtocolMessage {

  /**
   * Requests hash samples for a range of commands. The receiver answers once it has applied {@code
   * slot}.
   *
   * @param digestSlot the slot whose digest is wanted; 0 for none
   */
  record Request(long slot, long from, long to, long digestSlot) implements VerificationMessage {
    @Override
    public String name() {
      return "VerifyRequest";
    }
  }

  /**
   * The response to a {@link Request}. It omits any hash samples that the sender no longer has.
   *
   * @param version the highest version that the sender's state machine supports
   */
  record Response(Request request, List<ResultHashSample> samples, int version, StateDigest digest)
      implements VerificationMessage {
    @Override
    public String name() {
      return "VerifyResponse";
    }
  }

  /** Requests a {@link StateHash} at a slot of the receiver's choice, from {@code minSlot} on. */
  record StateRequest(long minSlot) implements VerificationMessage {
    @Override
    public String name() {
      return "VerifyRequest";
    }
  }

  /** Names the chosen slot at once, and is sent again when the hash is no longer pending. */
  record StateResponse(long slot, long hash) implements VerificationMessage {
    @Override
    public String name() {
      return "VerifyResponse";
    }
  }

  /**
   * Describes the sender's newest snapshot. It is sent on a new connection and after each snapshot.
   *
   * @param version the highest version that the sender's state machine supports
   */
  record NewestSnapshot(long slot, long checksum, int version) implements VerificationMessage {}

  @Override
  default boolean mayOvertake() {
    return true;
  }
}
