// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A message queue with the semantics of Amazon SQS: visibility timeouts, dead letters,
 * ordered groups and deduplication. It is built on Quorate's timers and sessions.
 *
 * <p>Starting points: {@link io.quorate.samples.queue.MessageQueue} (the state machine) and {@link
 * io.quorate.samples.queue.QueueClient}.
 */
@NullMarked
package io.quorate.samples.queue;

import org.jspecify.annotations.NullMarked;
