// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: the plain gRPC service for locks. */
@NullMarked
package io.quorate.coordination.grpc;

import org.jspecify.annotations.NullMarked;
