// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The key-value store that {@code quorate serve} runs. It has revisions, conditional writes,
 * counters, scans, watches and resumable bulk loads.
 *
 * <p>Starting points: {@link io.quorate.samples.kv.KvStateMachine} and {@link
 * io.quorate.samples.kv.KvClient}. The package keeps the name under which it was released.
 */
@NullMarked
package io.quorate.samples.kv;

import org.jspecify.annotations.NullMarked;
