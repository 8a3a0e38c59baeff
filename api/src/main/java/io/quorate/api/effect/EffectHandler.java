// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import org.jspecify.annotations.Nullable;

/**
 * Executes the {@link Effect}s of one type. Handlers run only on the leader. They run on a
 * dedicated pool of platform threads and may block.
 *
 * <p>If the completion of an effect could not be logged, this leader or the next one executes it
 * again. Every attempt has the same {@link Attempt#key()}, so the receiver can detect duplicates.
 * The package documentation describes the resulting guarantees.
 */
@FunctionalInterface
public interface EffectHandler {

  /**
   * Executes the effect. A normal return marks it as complete. An exception fails this attempt, and
   * the effect is retried with backoff. When no attempts remain, or if the exception is {@link
   * GivenUp}, the effect becomes a dead letter and waits for an operator.
   *
   * <p>The thread is interrupted on timeout, or when this replica loses leadership. An interrupt
   * does not end a native call or a read from a {@code java.net.Socket}, so limit such calls to
   * {@link Attempt#timeout()}.
   *
   * @return a command for the state machine, such as the receiver's response, or null for none. It
   *     is applied exactly once, atomically with the completion of the effect. If {@code apply}
   *     throws for it, the effect becomes a dead letter
   */
  byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception;
}
