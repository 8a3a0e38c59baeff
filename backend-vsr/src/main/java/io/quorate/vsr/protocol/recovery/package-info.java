// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Recovery of a replica that has lost its disk or acknowledged ops (adapted from VRR
 * §4.3).
 *
 * <p>Starting point: {@link io.quorate.vsr.protocol.recovery.LogTailRecovery}.
 */
@NullMarked
package io.quorate.vsr.protocol.recovery;

import org.jspecify.annotations.NullMarked;
