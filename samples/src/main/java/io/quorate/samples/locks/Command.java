// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** A command of the lock service. The type names are part of the log format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "do")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Command.Acquire.class, name = "acquire"),
  @JsonSubTypes.Type(value = Command.Renew.class, name = "renew"),
  @JsonSubTypes.Type(value = Command.Release.class, name = "release")
})
sealed interface Command {
  /** Returns the name of the lock. */
  String lock();

  /** Acquires a lock. The result is the new lease's token, or 0 if the lock is held. */
  record Acquire(String lock, long millis) implements Command {}

  /** Extends a lease to {@code millis} from now. The result is 0 if the lease has already ended. */
  record Renew(String lock, long token, long millis) implements Command {}

  /**
   * Ends a lease. Also submitted by the expiry timer. The result is 0 if the lease had already
   * ended.
   */
  record Release(String lock, long token) implements Command {}
}
