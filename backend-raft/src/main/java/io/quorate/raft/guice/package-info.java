// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Makes the Raft backend available under {@code quorate.backend = raft}.
 *
 * <p>Starting points: {@link io.quorate.raft.guice.RaftPlugin}, and {@link
 * io.quorate.raft.guice.RaftModule} to select it in a Guice application.
 */
@NullMarked
package io.quorate.raft.guice;

import org.jspecify.annotations.NullMarked;
