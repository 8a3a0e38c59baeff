// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.node.config.Endpoint;
import java.util.SortedMap;

/**
 * A replica's handshake response to a client.
 *
 * @param group the replica's group
 * @param node the replica's name
 * @param members the addresses of all members, used to look up the leader by name
 * @param history the history of the group. Only a membership response contains its ancestors
 * @param announced other addresses that members advertise, also only in a membership response
 * @param past also only in a membership response
 */
public record ServerInfo(
    GroupId group,
    NodeId node,
    SortedMap<NodeId, Endpoint> members,
    GroupHistory history,
    SortedMap<NodeId, Endpoint> announced,
    GroupPast past) {}
