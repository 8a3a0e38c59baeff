// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.Token;
import io.quorate.grpc.access.AccessRules;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code quorate.grpc}.
 *
 * @param peerQueueBytesMax what may wait for one peer
 * @param messageBytesMax largest message accepted; entries and results must fit
 * @param reconnectMin wait after the first failure to connect
 * @param reconnectMax longest wait between two attempts
 * @param tls null for plain text
 * @param token by which clients and this replica are known to others; null: none
 * @param access who may do what, as it is whenever that is asked; null: whoever comes may do all
 */
public record GrpcSettings(
    long peerQueueBytesMax,
    int messageBytesMax,
    Duration reconnectMin,
    Duration reconnectMax,
    @Nullable TlsFiles tls,
    @Nullable Token token,
    @Nullable Supplier<AccessRules> access) {}
