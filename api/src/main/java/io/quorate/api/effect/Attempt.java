// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.time.Duration;

/**
 * One attempt at an {@link Effect}.
 *
 * @param key names the effect wherever and however often it is attempted, and no other one ever;
 *     printable ASCII without spaces
 * @param epoch fencing number of the leader that attempts it: a receiver that refuses lower ones
 *     than it has seen is safe from leaders that do not know yet that they were replaced. It does
 *     not identify a repeated attempt; only the key does
 * @param number of this attempt, from 1; attempts that nobody could note are not counted
 * @param last whether a failure of this one makes the effect a dead letter. A handler that can
 *     answer for it may return a command that says so instead
 * @param timeout within which the handler must end
 */
public record Attempt(String key, long epoch, int number, boolean last, Duration timeout) {}
