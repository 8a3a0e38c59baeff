// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Delivers the log to followers, through pushes from the leader and by pulling entries
 * and snapshots from the bucket.
 *
 * <p>Starting points: {@link io.quorate.s3.protocol.replication.LogFetcher}, {@link
 * io.quorate.s3.protocol.replication.EntryPusher}.
 */
@NullMarked
package io.quorate.s3.protocol.replication;

import org.jspecify.annotations.NullMarked;
