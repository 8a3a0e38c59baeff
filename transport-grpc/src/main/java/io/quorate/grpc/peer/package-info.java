// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Messaging between replicas. Each pair shares one stream, normally dialed by the replica
 * whose name sorts first.
 *
 * <p>Starting points: {@link io.quorate.grpc.peer.GrpcTransport}, {@link
 * io.quorate.grpc.peer.PeerConfig}.
 */
@NullMarked
package io.quorate.grpc.peer;

import org.jspecify.annotations.NullMarked;
