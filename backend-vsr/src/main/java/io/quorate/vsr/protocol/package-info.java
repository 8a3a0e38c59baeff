// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The protocol of one VSR replica, as a deterministic state machine without I/O. It
 * follows "Viewstamped Replication Revisited" (Liskov and Cowling, 2012; VRR for short) and adds
 * persistence.
 *
 * <p>Starting points: {@link io.quorate.vsr.protocol.VsrReplica}, then {@code
 * io.quorate.vsr.protocol.viewchange}.
 */
@NullMarked
package io.quorate.vsr.protocol;

import org.jspecify.annotations.NullMarked;
