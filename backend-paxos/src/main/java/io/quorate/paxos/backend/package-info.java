// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Connects Paxos to the runtime.
 *
 * <p>Starting point: {@link io.quorate.paxos.backend.PaxosBackend}.
 */
@NullMarked
package io.quorate.paxos.backend;

import org.jspecify.annotations.NullMarked;
