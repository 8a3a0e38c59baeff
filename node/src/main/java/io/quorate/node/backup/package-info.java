// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Backups as bytes: how a replica's snapshot is fetched, how a backup is described and proved,
 * and folders that hold some.
 *
 * <p>Starting points: {@link io.quorate.node.backup.BackupManifest}, then {@link
 * io.quorate.node.backup.LentSnapshot}, where they come from, and {@link
 * io.quorate.node.backup.CheckedContent}, through which all of them are read.
 */
@NullMarked
package io.quorate.node.backup;

import org.jspecify.annotations.NullMarked;
