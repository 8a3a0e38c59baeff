// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.time.Duration;

/**
 * One attempt to execute an {@link Effect}.
 *
 * @param key the idempotency key: unique to the effect and the same for all its attempts, on every
 *     replica; printable ASCII without spaces
 * @param epoch the leader's fencing token. A receiver can exclude stale leaders by rejecting any
 *     epoch lower than the highest it has seen. Only the key, not the epoch, identifies duplicates
 * @param number the attempt number, starting at 1; attempts whose outcome was never logged are not
 *     counted
 * @param last whether a failure turns the effect into a dead letter. To avoid that, the handler may
 *     return a command that reports the failure to the state machine
 * @param timeout the time limit for the handler
 */
public record Attempt(String key, long epoch, int number, boolean last, Duration timeout) {}
