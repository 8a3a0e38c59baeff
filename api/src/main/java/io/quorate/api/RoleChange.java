// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.util.Optional;

/**
 * A change in a replica's role, epoch or known leader.
 *
 * @param epoch the current epoch (Raft term, VR view, S3 epoch); never decreases
 * @param leader the leader, or empty if unknown
 * @param reason a human-readable reason for the change
 */
public record RoleChange(Role role, long epoch, Optional<NodeId> leader, String reason) {}
