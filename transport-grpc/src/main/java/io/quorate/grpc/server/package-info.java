// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A node's server, which serves peers, clients and operators on one port.
 *
 * <p>Starting point: {@link io.quorate.grpc.server.GrpcServer}.
 */
@NullMarked
package io.quorate.grpc.server;

import org.jspecify.annotations.NullMarked;
