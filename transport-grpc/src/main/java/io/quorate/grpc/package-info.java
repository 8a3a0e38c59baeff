// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Classes shared by the server, peer and client parts of the gRPC transport.
 *
 * <p>Starting points: {@link io.quorate.grpc.peer.GrpcTransport} carries messages between replicas,
 * {@link io.quorate.grpc.server.GrpcServer} serves a node's port, and {@link
 * io.quorate.grpc.client.GrpcGateway} connects a client to one node. The wire formats are in {@link
 * io.quorate.grpc.codec}.
 */
@NullMarked
package io.quorate.grpc;

import org.jspecify.annotations.NullMarked;
