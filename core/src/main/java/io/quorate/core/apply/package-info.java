// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Applies committed entries. It checks their order and integrity, deduplicates session
 * commands, calls the user's state machine and captures snapshots.
 *
 * <p>Starting points: {@link io.quorate.core.apply.Applier}; {@link
 * io.quorate.core.apply.CapturedSnapshot} for snapshots.
 */
@NullMarked
package io.quorate.core.apply;

import org.jspecify.annotations.NullMarked;
