// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.core.group.GroupHistory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica whose apply loop is calling its state machine on the current thread. A client refuses
 * calls from there to the same group, because only that loop could answer them.
 *
 * @param address the address that the replica advertises
 * @param failures receives the refused calls
 */
public record CallingReplica(
    GroupId group, String address, Supplier<GroupHistory> history, FailureListener failures) {
  private static final ThreadLocal<@Nullable CallingReplica> CURRENT = new ThreadLocal<>();

  /** Returns the replica whose state machine the current thread is running, or null. */
  public static @Nullable CallingReplica current() {
    return CURRENT.get();
  }

  /** Sets the result of {@link #current}, and returns the one that the caller must restore. */
  public static @Nullable CallingReplica swap(@Nullable CallingReplica replica) {
    CallingReplica previous = CURRENT.get();
    CURRENT.set(replica);
    return previous;
  }
}
