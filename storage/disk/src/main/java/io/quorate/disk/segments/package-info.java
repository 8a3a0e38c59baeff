// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A log stored in preallocated, recycled segment files, in which data is written only
 * once. Each write group is a contiguous range of one file (see {@link
 * io.quorate.disk.segments.WriteGroupHeader} for the format). An in-memory index maps slots to
 * locations.
 *
 * <p>Starting points: {@link io.quorate.disk.segments.SegmentFiles}, then {@link
 * io.quorate.disk.segments.SegmentRecovery} for crash recovery. The rationale is in {@code
 * docs/design-decisions.md}.
 */
@NullMarked
package io.quorate.disk.segments;

import org.jspecify.annotations.NullMarked;
