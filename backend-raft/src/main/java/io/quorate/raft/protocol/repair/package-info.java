// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Repairs damaged entries with copies from other replicas, or discards them once it is
 * certain that they were never committed.
 *
 * <p>Starting points: {@link io.quorate.raft.protocol.repair.EntryRepair} requests entries, and
 * {@link io.quorate.raft.protocol.repair.RepairRequestHandler} serves them. This is not in the Raft
 * paper; it follows Protocol-Aware Recovery for Consensus-Based Storage (FAST '18).
 */
@NullMarked
package io.quorate.raft.protocol.repair;

import org.jspecify.annotations.NullMarked;
