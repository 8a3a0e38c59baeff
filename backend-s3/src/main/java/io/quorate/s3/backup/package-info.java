// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Stores backups in a bucket and restores groups from backups. Unlike a replica, these
 * classes block until the store responds.
 *
 * <p>Starting points: {@link io.quorate.s3.backup.S3BackupStore} and {@link
 * io.quorate.s3.backup.GroupRestorer}.
 */
@NullMarked
package io.quorate.s3.backup;

import org.jspecify.annotations.NullMarked;
