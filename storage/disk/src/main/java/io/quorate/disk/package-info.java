// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: On-disk storage for one replica. The log and hard state are stored in segment files or
 * by a {@link io.quorate.disk.LogEngine}, and snapshots in separate files. All files are in one
 * data directory that the replica owns exclusively.
 *
 * <p>Starting points: {@link io.quorate.disk.DataDirectory}, then {@link
 * io.quorate.disk.DurableLog} and {@link io.quorate.disk.DiskSnapshotStore}.
 */
@NullMarked
package io.quorate.disk;

import org.jspecify.annotations.NullMarked;
