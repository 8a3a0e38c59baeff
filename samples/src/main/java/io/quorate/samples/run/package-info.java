// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What the runs of the samples share: replicas and others as processes of their own,
 * which are killed and started again. Nothing of it is needed to use Quorate.
 *
 * <p>Starting point: {@link io.quorate.samples.run.Run}.
 */
@NullMarked
package io.quorate.samples.run;

import org.jspecify.annotations.NullMarked;
