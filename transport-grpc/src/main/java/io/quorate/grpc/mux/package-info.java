// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Shares connections and gRPC streams between groups. Each group has a virtual stream,
 * with its own handshake, access checks and flow control.
 *
 * <p>Starting points: {@link io.quorate.grpc.mux.ChannelPool}, {@link
 * io.quorate.grpc.mux.StreamAcceptor}.
 */
@NullMarked
package io.quorate.grpc.mux;

import org.jspecify.annotations.NullMarked;
