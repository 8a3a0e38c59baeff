// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.quorate.grpc.access.AccessLevel;
import java.util.function.BiConsumer;

/**
 * A method of a plain service.
 *
 * @param access the permission that the caller needs
 * @param handler runs on an event loop. It may throw a {@link io.grpc.StatusRuntimeException} to
 *     end the call
 */
public record PlainMethod<Q extends MessageLite, R extends MessageLite>(
    MethodDescriptor<Q, R> descriptor,
    AccessLevel access,
    BiConsumer<Q, PlainCall<Q, R>> handler) {}
