// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The runtime's entry point to the S3 backend.
 *
 * <p>Starting point: {@link io.quorate.s3.backend.S3Backend}.
 */
@NullMarked
package io.quorate.s3.backend;

import org.jspecify.annotations.NullMarked;
