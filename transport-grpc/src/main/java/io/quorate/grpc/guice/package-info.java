// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The plugin that configures gRPC as the transport of Quorate nodes and clients.
 *
 * <p>Starting point: {@link io.quorate.grpc.guice.GrpcTransportPlugin}.
 */
@NullMarked
package io.quorate.grpc.guice;

import org.jspecify.annotations.NullMarked;
