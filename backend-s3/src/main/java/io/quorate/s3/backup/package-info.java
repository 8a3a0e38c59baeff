// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Backups in a bucket, and groups that begin with one. Unlike a replica, whoever works
 * here blocks until the store has answered.
 *
 * <p>Starting points: {@link io.quorate.s3.backup.BucketBackups} and {@link
 * io.quorate.s3.backup.RestoredRoot}.
 */
@NullMarked
package io.quorate.s3.backup;

import org.jspecify.annotations.NullMarked;
