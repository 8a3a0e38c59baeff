// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Checks simulated replicas against {@code docs/protocol/models/S3.tla}. Before each action, a
 * replica must have received the required evidence from the bucket or its leader. Writes to the
 * bucket are checked by {@code io.quorate.s3.world.S3BucketInvariant}.
 *
 * <p>Starting point: {@link io.quorate.s3.refinement.RefinementTest}.
 */
package io.quorate.s3.refinement;
