// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Messages between S3 replicas. They reduce latency and bucket reads, but are not needed
 * for safety.
 *
 * <p>Starting point: {@link io.quorate.s3.message.S3Message}.
 */
@NullMarked
package io.quorate.s3.message;

import org.jspecify.annotations.NullMarked;
