// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The reference service, a replicated key-value store with revisions, conditional writes,
 * counters, scans, watches and resumable bulk loads.
 *
 * <p>Starting points: {@link io.quorate.samples.kv.KvStateMachine} and {@link
 * io.quorate.samples.kv.KvClient}.
 */
@NullMarked
package io.quorate.samples.kv;

import org.jspecify.annotations.NullMarked;
