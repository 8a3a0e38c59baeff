// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Effects on buckets, whatever the backend of the group.
 *
 * <p>Starting point: {@link io.quorate.s3.aws.effect.S3Effects}.
 */
@NullMarked
package io.quorate.s3.aws.effect;

import org.jspecify.annotations.NullMarked;
