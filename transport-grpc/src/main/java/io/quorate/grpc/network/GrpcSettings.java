// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.grpc.BearerToken;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessRules;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code quorate.grpc}.
 *
 * @param peerQueueBytesMax the send queue limit per peer
 * @param messageBytesMax the maximum inbound message size; entries and results must fit
 * @param reconnectMin the initial reconnect delay
 * @param reconnectMax the maximum reconnect delay
 * @param tls the TLS files, or null for plaintext
 * @param token the token with which this client or replica authenticates, or null
 * @param access supplies the current access rules, or null to allow everything
 * @param listen the address that a replica binds
 */
public record GrpcSettings(
    long peerQueueBytesMax,
    int messageBytesMax,
    Duration reconnectMin,
    Duration reconnectMax,
    @Nullable TlsFiles tls,
    @Nullable BearerToken token,
    @Nullable Supplier<AccessRules> access,
    ListenSettings listen) {}
