// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The read could not be served in time at the requested consistency level: there is no leader,
 * leases are disabled, or the replica is too far behind.
 *
 * <p>Also used for any other call that a replica rejects without logging it: a command that cannot
 * be decoded or needs a later version, a missing permission, or a call that the replica's release
 * does not support.
 */
public final class ReadRefused extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public ReadRefused(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
