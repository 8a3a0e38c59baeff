// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Simulator support for the S3 backend, used by its tests and by {@code ./quorate sim}.
 * It provides a configuration for each seed and the bucket invariants.
 *
 * <p>This package requires {@code quorate-testkit}, which is not a dependency of the backend's
 * users, so no other package refers to it.
 *
 * <p>Starting points: {@link io.quorate.s3.world.S3SimBackends}, {@link
 * io.quorate.s3.world.S3BucketInvariant}.
 */
@NullMarked
package io.quorate.s3.world;

import org.jspecify.annotations.NullMarked;
