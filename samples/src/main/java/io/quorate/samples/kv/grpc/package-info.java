// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The plain gRPC service of the key-value store. It is part of {@code quorate serve} and
 * uses internal types, so it is not an example to copy.
 */
@NullMarked
package io.quorate.samples.kv.grpc;

import org.jspecify.annotations.NullMarked;
