// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The apply loop, which runs the state machine, and the two background threads that it
 * passes work to: the result verifier and the snapshot writer.
 */
@NullMarked
package io.quorate.core.runtime.apply;

import org.jspecify.annotations.NullMarked;
