// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Makes the Paxos backend available under {@code quorate.backend = paxos}.
 *
 * <p>Starting points: {@link io.quorate.paxos.guice.PaxosPlugin}, and {@link
 * io.quorate.paxos.guice.PaxosModule} to select it in a Guice application.
 */
@NullMarked
package io.quorate.paxos.guice;

import org.jspecify.annotations.NullMarked;
