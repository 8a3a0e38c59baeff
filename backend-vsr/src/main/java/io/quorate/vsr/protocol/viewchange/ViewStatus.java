// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.Role;

/**
 * The status of a replica in its current view (VRR §4).
 *
 * <pre>
 * from             to               when
 * BACKUP           VIEW_CHANGE      a quorum votes for a later view, or a message carries one
 * PRIMARY          VIEW_CHANGE      it enters a later view, loses its quorum, or its disk fails
 * VIEW_CHANGE      PRIMARY          it is the primary of the view, and has its log
 * VIEW_CHANGE      BACKUP           it has the log of the view from its primary
 * RECOVERING       RECOVERING_HEAD  a quorum has reported the current view
 * RECOVERING_HEAD  BACKUP           it has recovered the primary's log
 * </pre>
 *
 * <p>A replica restarts in RECOVERING if it has lost its disk, and in RECOVERING_HEAD if it may
 * have lost ops. Otherwise a backup restarts in BACKUP, and any other replica in VIEW_CHANGE.
 */
public enum ViewStatus {
  /** The replica is the primary of its view. */
  PRIMARY("primary", Role.LEADER),
  /** The replica follows the primary, and its log is a prefix of the primary's log. */
  BACKUP("backup", Role.FOLLOWER),
  /**
   * The replica has not yet received the log of its view, or has stepped down as the primary of
   * that view.
   */
  VIEW_CHANGE("view-change", Role.CANDIDATE),
  /** The replica may have lost acknowledged ops, and is excluded from all quorums. */
  RECOVERING_HEAD("recovering-head", Role.RECOVERING),
  /** The replica has lost its disk, and has not yet learned which view to resume in (VRR §4.3). */
  RECOVERING("recovering", Role.RECOVERING);

  private final String label;
  private final Role role;

  ViewStatus(String label, Role role) {
    this.label = label;
    this.role = role;
  }

  /** Returns the name of this status, for display. */
  public String label() {
    return label;
  }

  /** Returns the corresponding backend-independent role. */
  public Role role() {
    return role;
  }
}
