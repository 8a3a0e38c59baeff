// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The client library, which finds the leader, retries requests when that is safe, and
 * preserves the order of each session's commands.
 *
 * <p>Starting point: {@link io.quorate.core.client.LogClient}.
 */
@NullMarked
package io.quorate.core.client;

import org.jspecify.annotations.NullMarked;
