// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Ordinary protobuf services for clients in any language. A replica checks the rights of
 * the caller, and then forwards the call to the leader through its own client.
 *
 * <p>Starting point: {@link io.quorate.grpc.plain.PlainServices}.
 */
@NullMarked
package io.quorate.grpc.plain;

import org.jspecify.annotations.NullMarked;
