// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.NodeId;
import java.util.UUID;

/**
 * Identifies the leader of an epoch.
 *
 * @param runId a random ID generated when the replica starts, so that a restarted node is a
 *     different leader
 */
public record LeaderId(NodeId node, UUID runId) {}
