// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The states of a replica process, and the rules that decide how it may start. This
 * package is pure. {@code ReplicaLifecycle} carries out its decisions.
 *
 * <p>Starting point: {@link io.quorate.core.lifecycle.StartupPolicy}.
 */
@NullMarked
package io.quorate.core.lifecycle;

import org.jspecify.annotations.NullMarked;
