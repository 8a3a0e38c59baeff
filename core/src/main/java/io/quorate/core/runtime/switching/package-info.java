// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Switches the backend of a running group. A {@link io.quorate.core.group.LogSeal} ends
 * the old log, and each replica then starts the new backend from a snapshot taken at the seal.
 *
 * <p>Starting point: {@link io.quorate.core.runtime.switching.ReplicaLifecycle}.
 */
@NullMarked
package io.quorate.core.runtime.switching;

import org.jspecify.annotations.NullMarked;
