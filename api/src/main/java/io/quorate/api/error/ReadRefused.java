// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The read could not be served as fresh as asked, or not in time: no leader, leases off, or the
 * bound not met. Also ends any other call that a replica rejects without logging it: a command that
 * cannot be decoded or needs a later version, a missing access right, or a call that the replica's
 * release does not know.
 */
public final class ReadRefused extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Says in one sentence what happened and what to do. */
  public ReadRefused(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
