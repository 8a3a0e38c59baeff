// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.time.Duration;

/**
 * A point-in-time view of an effect that has not completed.
 *
 * @param id identifies the effect within its group, for example {@code 4711.0}
 * @param age the time since it was emitted
 * @param failures the number of failed attempts since it was emitted or retried by an operator
 * @param delay the time until the next attempt is due; zero if it is due already
 * @param dead whether it is a dead letter, which is attempted again only on request
 * @param lastFailure why the last attempt failed; empty if none did
 * @param overtaken whether it is a dead letter, and a later effect with the same type and key may
 *     have been executed. A retry must then be forced
 */
public record PendingEffect(
    String id,
    Effect effect,
    Duration age,
    int failures,
    Duration delay,
    boolean dead,
    String lastFailure,
    boolean overtaken) {}
