// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Serves consistent reads without writing to the bucket.
 *
 * <p>Starting points: {@link io.quorate.s3.protocol.reads.LeaderReadHandler} on the leader and
 * {@link io.quorate.core.quorum.ForwardedReads} on followers.
 */
@NullMarked
package io.quorate.s3.protocol.reads;

import org.jspecify.annotations.NullMarked;
