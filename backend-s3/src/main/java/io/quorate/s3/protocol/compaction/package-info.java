// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Log compaction, which uploads snapshots, advances the truncation watermark and deletes
 * obsolete objects.
 *
 * <p>Starting point: {@link io.quorate.s3.protocol.compaction.SnapshotPublisher}.
 */
@NullMarked
package io.quorate.s3.protocol.compaction;

import org.jspecify.annotations.NullMarked;
