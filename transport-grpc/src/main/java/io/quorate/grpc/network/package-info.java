// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Implements a node's {@code Network} with the gRPC server, peer transport and client.
 */
@NullMarked
package io.quorate.grpc.network;

import org.jspecify.annotations.NullMarked;
