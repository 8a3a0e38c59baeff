// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Side effects that write to S3 buckets. They work with every backend.
 *
 * <p>Starting point: {@link io.quorate.s3.aws.effect.S3Effects}.
 */
@NullMarked
package io.quorate.s3.aws.effect;

import org.jspecify.annotations.NullMarked;
