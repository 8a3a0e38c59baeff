// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Backup format, verification and file storage.
 *
 * <p>Starting point: {@link io.quorate.node.backup.BackupManifest}. Internally, {@link
 * io.quorate.node.backup.LentSnapshot} fetches a replica's snapshot and {@link
 * io.quorate.node.backup.CheckedContent} verifies all content as it is read.
 */
@NullMarked
package io.quorate.node.backup;

import org.jspecify.annotations.NullMarked;
