// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Stores backups in a bucket, creates logs from snapshots, and retires logs after a
 * backend switch. Unlike a replica, these classes block until the store responds.
 *
 * <p>Starting points: {@link io.quorate.s3.backup.S3BackupStore}, {@link
 * io.quorate.s3.backup.GroupRestorer} and {@link io.quorate.s3.backup.S3RemoteLogManager}.
 */
@NullMarked
package io.quorate.s3.backup;

import org.jspecify.annotations.NullMarked;
