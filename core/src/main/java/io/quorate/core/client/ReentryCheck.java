// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.ReadRefused;
import io.quorate.core.apply.CallingReplica;
import io.quorate.core.group.GroupIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the calls of a state machine to its own group. The future fails, instead of the method,
 * so that a stored command that ignores the future still replays with the same result.
 */
record ReentryCheck(GatewayDirectory directory) {
  /** Returns the error for a call on the current thread, or null if the call is allowed. */
  @Nullable ReadRefused refusal() {
    CallingReplica caller = CallingReplica.current();
    if (caller == null || !isMember(caller)) {
      return null;
    }
    var refusal =
        new ReadRefused(
            ReadRefused.Reason.UNSUPPORTED,
            "the state machine called its own group "
                + caller.group()
                + ", which cannot respond until the state machine returns. Use the state directly,"
                + " or make the call from a timer or an effect");
    // The state machine may never look at the future.
    caller.failures().onFailure("a call from the state machine was not sent", refusal);
    return refusal;
  }

  /** Starts a call, unless it is refused. */
  <T> CompletableFuture<T> ifAllowed(Supplier<CompletableFuture<T>> call) {
    ReadRefused refusal = refusal();
    return refusal == null ? call.get() : CompletableFuture.failedFuture(refusal);
  }

  /** The name is not enough, because unrelated groups may share it. */
  private boolean isMember(CallingReplica replica) {
    if (!replica.group().equals(directory.group())) {
      return false;
    }
    GroupIdentity id = directory.history().id();
    return id.isKnown()
        ? id.equals(replica.history().get().id())
        : directory.nodes().stream().map(directory::address).anyMatch(replica.address()::equals);
  }
}
