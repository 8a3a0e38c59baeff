// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The leader's write path: writes slots to the bucket and detects the fence marker that
 * ends its epoch.
 *
 * <p>Starting point: {@link io.quorate.s3.protocol.append.AppendPipeline}.
 */
@NullMarked
package io.quorate.s3.protocol.append;

import org.jspecify.annotations.NullMarked;
