// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Wire formats for peer frames, client frames, refusals and status reports.
 *
 * <p>A frame is one gRPC message, and its first byte is its kind. Kind 1 is the handshake, a
 * protobuf message that is sent first in each direction. Kind 2 is regular traffic, described in
 * {@link io.quorate.grpc.codec.FrameCodec} and {@link io.quorate.grpc.codec.RecordBatch}. Numbers
 * are little-endian. The version in the handshake covers all of these formats.
 *
 * <p>Starting points: {@link io.quorate.grpc.codec.StreamType}, {@link
 * io.quorate.grpc.codec.Frame}.
 */
@NullMarked
package io.quorate.grpc.codec;

import org.jspecify.annotations.NullMarked;
