// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Detects replicas whose state machines have diverged. Each replica keeps a rolling hash
 * of its results ({@link io.quorate.core.verify.ResultHashHistory}), and compares it with the other
 * voters ({@link io.quorate.core.verify.MajorityResultChecker}) and, after a restart, with its
 * previous run ({@link io.quorate.core.verify.ReplayResultChecker}). {@link
 * io.quorate.core.verify.SnapshotComparator} finds states that differ although the results agree.
 * See {@code docs/design-decisions.md}.
 *
 * <p>Starting point: {@link io.quorate.core.verify.MajorityResultChecker}.
 */
@NullMarked
package io.quorate.core.verify;

import org.jspecify.annotations.NullMarked;
