// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The plain gRPC service of the key-value store. */
@NullMarked
package io.quorate.samples.kv.grpc;

import org.jspecify.annotations.NullMarked;
