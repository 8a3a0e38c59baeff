// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: State transfer to lagging replicas (VRR §5.2), and log compaction at checkpoints
 * (§5.1).
 *
 * <p>Starting points: {@link io.quorate.vsr.protocol.statetransfer.OpFetcher} requests ops, and
 * {@link io.quorate.vsr.protocol.statetransfer.OpSender} serves them.
 */
@NullMarked
package io.quorate.vsr.protocol.statetransfer;

import org.jspecify.annotations.NullMarked;
