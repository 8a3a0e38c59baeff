// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** The plain gRPC service for locks. This package is internal. */
@NullMarked
package io.quorate.coordination.grpc;

import org.jspecify.annotations.NullMarked;
