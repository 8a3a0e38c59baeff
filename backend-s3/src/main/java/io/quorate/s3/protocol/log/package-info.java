// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The in-memory tail of the log and the replica's local durable state.
 *
 * <p>Starting point: {@link io.quorate.s3.protocol.log.S3Log}.
 */
@NullMarked
package io.quorate.s3.protocol.log;

import org.jspecify.annotations.NullMarked;
