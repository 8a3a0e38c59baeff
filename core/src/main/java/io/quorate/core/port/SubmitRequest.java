// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.session.Nonce;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to the log; see {@link Slab} for the fields. The payload is a range of the
 * sender's buffer, so a receiver that keeps the request must keep a {@link #copy}.
 *
 * @param openedIn the group in which the session was opened, which may be unknown
 * @param nonce the nonce with which the session was opened, or null if it is unknown
 */
public record SubmitRequest(
    GroupIdentity openedIn,
    @Nullable Nonce nonce,
    CommandKind kind,
    long session,
    long sequence,
    long acknowledgedBelow,
    byte[] buffer,
    int offset,
    int length) {

  /** Returns a request that belongs to no session. */
  public static SubmitRequest of(CommandKind kind, byte[] payload) {
    return of(kind, 0, 0, 0, payload);
  }

  /** Returns a request whose session is not checked against a group or a nonce. */
  public static SubmitRequest of(
      CommandKind kind, long session, long sequence, long acknowledgedBelow, byte[] payload) {
    return new SubmitRequest(
        GroupIdentity.UNKNOWN,
        null,
        kind,
        session,
        sequence,
        acknowledgedBelow,
        payload,
        0,
        payload.length);
  }

  /** Returns a copy of the payload. */
  public byte[] payload() {
    return Arrays.copyOfRange(buffer, offset, offset + length);
  }

  /** Returns an equal request that does not share the sender's buffer. */
  public SubmitRequest copy() {
    return new SubmitRequest(
        openedIn, nonce, kind, session, sequence, acknowledgedBelow, payload(), 0, length);
  }

  /** Returns the size of the command in a log entry. */
  public int sizeBytes() {
    return Slab.RECORD_HEADER_BYTES + length;
  }
}
