// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The events requested by a watch are no longer retained, the group was recreated, or a restore or
 * forced recovery may have discarded them. To recover, read the current state, which reflects the
 * missed events, and watch from the index after that read.
 */
public final class EventsGone extends ConsensusException {
  private static final long serialVersionUID = 1L;

  private final long firstIndex;

  /**
   * Creates an exception with the given message and oldest available index.
   *
   * @param firstIndex the earliest command index at which a new watch can start
   */
  public EventsGone(String message, long firstIndex) {
    super(message);
    this.firstIndex = firstIndex;
  }

  /** Returns the next command index at which events are available again. */
  public long firstIndex() {
    return firstIndex;
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
