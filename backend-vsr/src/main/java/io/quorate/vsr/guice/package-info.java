// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Makes the VSR backend available under {@code quorate.backend = vsr}.
 *
 * <p>Starting points: {@link io.quorate.vsr.guice.VsrPlugin}, and {@link
 * io.quorate.vsr.guice.VsrModule} to select it in a Guice application.
 */
@NullMarked
package io.quorate.vsr.guice;

import org.jspecify.annotations.NullMarked;
