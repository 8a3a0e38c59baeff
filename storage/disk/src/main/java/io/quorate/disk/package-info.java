// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What one replica keeps on its disk: its log and hard state in segment files, or in
 * those of a {@link io.quorate.disk.LogEngine}, and its snapshots in files of their own, all below
 * one data directory that belongs to it alone.
 *
 * <p>Starting points: {@link io.quorate.disk.DataDirectory}, then {@link
 * io.quorate.disk.DurableLog} and {@link io.quorate.disk.DiskSnapshotStore}.
 */
@NullMarked
package io.quorate.disk;

import org.jspecify.annotations.NullMarked;
