// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Admission control and batching of commands.
 *
 * <p>Starting point: {@link io.quorate.core.batch.Batcher}.
 */
@NullMarked
package io.quorate.core.batch;

import org.jspecify.annotations.NullMarked;
