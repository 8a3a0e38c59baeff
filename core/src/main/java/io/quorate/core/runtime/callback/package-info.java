// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Runs the application's role listeners, leader tasks and effect handlers on platform
 * threads, so that they cannot delay the replica or its callers.
 */
@NullMarked
package io.quorate.core.runtime.callback;

import org.jspecify.annotations.NullMarked;
