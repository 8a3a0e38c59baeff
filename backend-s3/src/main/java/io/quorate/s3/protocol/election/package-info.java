// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Starts an epoch, by bootstrapping a group or by taking over from the previous leader.
 *
 * <p>Starting point: {@link io.quorate.s3.protocol.election.TakeoverAttempt}.
 */
@NullMarked
package io.quorate.s3.protocol.election;

import org.jspecify.annotations.NullMarked;
