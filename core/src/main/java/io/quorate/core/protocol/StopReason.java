// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import java.util.Locale;

/**
 * The reason why a replica has stopped serving. {@code docs/operating/errors.md} lists how to
 * recover from each. Status reports contain the names, so do not rename the constants.
 */
public enum StopReason {
  /** A local file cannot be read or written, or is damaged beyond automatic repair. */
  STORAGE_FAILED(Action.HALT),
  /** An object of the log is missing or damaged. */
  BUCKET_DAMAGED(Action.HALT),
  /** The bucket holds another log, a later format, or an older state than this replica has seen. */
  BUCKET_MISMATCH(Action.HALT),
  /** The application's code cannot apply the next command. */
  STATE_MACHINE_FAILED(Action.HALT),
  /** The results differ from those of a majority, or from those before a restart. */
  DIVERGED(Action.HALT),
  /** This replica cannot complete a backend switch. */
  SWITCH_FAILED(Action.HALT),
  /** An unexpected exception occurred, or a backend halted without giving a reason. */
  UNEXPECTED_ERROR(Action.HALT),
  /** This replica is no longer a member. */
  REMOVED(Action.EXCLUDE),
  /** The data directory is empty or outdated. */
  DATA_LOST(Action.EXCLUDE),
  /** A restore or a forced recovery has replaced this replica's group. */
  SUPERSEDED(Action.EXCLUDE),
  /** An earlier release found that this replica had created a second group. */
  DUPLICATE_GROUP(Action.EXCLUDE),
  /** The leader's log contradicts an entry that this replica knows to be committed. */
  LOG_CONFLICT(Action.EXCLUDE),
  /** The group has left the backend that this replica still runs. */
  SWITCH_MISSED(Action.EXCLUDE),
  /** A call to the state machine has exceeded its timeout. */
  APPLY_STALLED(Action.SUSPEND),
  /** The replicas' results differ, and no majority agrees. */
  RESULTS_DISPUTED(Action.SUSPEND),
  /** The group was destroyed. */
  DESTROYED(Action.EXCLUDE),
  /** The data directory or the bucket belongs to another group than {@code group-id} names. */
  WRONG_GROUP(Action.HALT);

  /** The key of the status detail that holds the {@link #label} of the reason. */
  public static final String DETAIL = "stop_reason";

  /** How a replica stops. */
  public enum Action {
    /** The replica stops until it is restarted, and {@code quorate serve} exits. */
    HALT,
    /** The replica leaves all quorums, and only answers status requests. */
    EXCLUDE,
    /** The replica rejects clients until the cause disappears. */
    SUSPEND
  }

  private final Action action;

  StopReason(Action action) {
    this.action = action;
  }

  /** Returns how a replica stops for this reason. */
  public Action action() {
    return action;
  }

  /** Returns the name that status reports use, such as {@code data_lost}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
