// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The client side of the transport: connections to replicas, and status requests.
 *
 * <p>Starting points: {@link io.quorate.grpc.client.GrpcGateway}, {@link
 * io.quorate.grpc.client.GrpcStatusClient}.
 */
@NullMarked
package io.quorate.grpc.client;

import org.jspecify.annotations.NullMarked;
