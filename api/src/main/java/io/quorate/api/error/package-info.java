// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Exceptions for failed commands and reads.
 *
 * <p>Starting point: {@link io.quorate.api.error.ConsensusException#outcome()}, which reports
 * whether a command was applied, was not applied, or has an unknown outcome.
 */
@NullMarked
package io.quorate.api.error;

import org.jspecify.annotations.NullMarked;
