// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Makes the S3 backend available under {@code quorate.backend = s3}.
 *
 * <p>Starting points: {@link io.quorate.s3.guice.S3Plugin}, and {@link
 * io.quorate.s3.guice.S3Module} to select it in a Guice application.
 */
@NullMarked
package io.quorate.s3.guice;

import org.jspecify.annotations.NullMarked;
