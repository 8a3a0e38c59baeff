// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A message queue with the semantics of Amazon SQS: visibility timeouts, dead letters,
 * groups in order, deduplication. Timers and sessions do most of the work.
 *
 * <p>Starting points: {@link io.quorate.samples.queue.MessageQueue}, what is replicated; {@link
 * io.quorate.samples.queue.QueueClient}, what its users call.
 */
@NullMarked
package io.quorate.samples.queue;

import org.jspecify.annotations.NullMarked;
