// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import org.jspecify.annotations.Nullable;

/**
 * One operation in a history.
 *
 * @param id the position in invocation order, starting at 0
 * @param client the calling client, or its session if sessions are used
 * @param calledAt the position of the invocation among all events
 * @param endedAt the position of the completion; {@link Long#MAX_VALUE} if indeterminate
 * @param calledNanos the time of the invocation
 * @param endedNanos the time when the client stopped waiting; {@link Long#MAX_VALUE} if it never
 *     did
 * @param answer the response; null unless the outcome is {@link Outcome#OK}
 * @param index the log index of the command, or of the state that a read saw; 0 if unknown. For an
 *     indeterminate command it comes from {@link History#hint}
 * @param why the reason why the operation failed or is indeterminate; otherwise empty
 */
public record Operation(
    int id,
    int client,
    Call call,
    long calledAt,
    long endedAt,
    long calledNanos,
    long endedNanos,
    Outcome outcome,
    @Nullable Answer answer,
    long index,
    String why) {

  @Override
  public String toString() {
    String end =
        switch (outcome) {
          case OK -> " = " + answer;
          case FAIL -> " failed";
          case INFO -> " = ?";
        };
    return "#" + id + " client " + client + ": " + call + end;
  }
}
