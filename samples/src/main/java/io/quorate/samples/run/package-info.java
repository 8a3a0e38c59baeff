// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The harness that starts, kills and restarts the processes of the samples. Applications
 * do not need it.
 *
 * <p>Starting point: {@link io.quorate.samples.run.Run}.
 */
@NullMarked
package io.quorate.samples.run;

import org.jspecify.annotations.NullMarked;
