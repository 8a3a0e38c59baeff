// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

import io.quorate.api.error.ConsensusException.Outcome;
import java.util.Objects;

/**
 * The read could not be served in time at the requested consistency level: there is no leader,
 * leases are disabled, or the replica is too far behind.
 *
 * <p>Also used for any other call that a replica rejects without logging it: a command that cannot
 * be decoded or needs a later version, a missing permission, or a call that the replica's release
 * does not support. {@link #reason()} distinguishes these cases.
 */
public final class ReadRefused extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Why a call was refused. Later releases may add constants. */
  public enum Reason {
    /** No replica could serve the call in time. A retry may succeed. */
    UNAVAILABLE,
    /** The caller lacks the permission for this call. */
    NOT_AUTHORIZED,
    /** The leader cannot decode the command. */
    MALFORMED_COMMAND,
    /** The command needs a state machine version that is not active yet. */
    VERSION_NOT_ACTIVE,
    /** The caller's codec cannot decode the result of the query. */
    MALFORMED_RESULT,
    /** The group's configuration, state or release does not allow the call. */
    UNSUPPORTED
  }

  private final Reason reason;

  /** Creates an exception with the reason {@link Reason#UNAVAILABLE}. */
  public ReadRefused(String message) {
    this(Reason.UNAVAILABLE, message);
  }

  /** Creates an exception with the given reason and message. */
  public ReadRefused(Reason reason, String message) {
    super(message);
    this.reason = Objects.requireNonNull(reason, "reason");
  }

  /** Returns why the call was refused. */
  public Reason reason() {
    return reason;
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
