// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.api.GroupId;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.TransportLimits;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a client's connections to a group.
 *
 * @param group the expected group, or null to accept any
 * @param tls the TLS files, or null for plaintext
 * @param token the client's token, or null to use its certificate or stay anonymous
 * @param replica whether the client is a replica of the group
 */
public record ClientConfig(
    EventLoops loops,
    @Nullable GroupId group,
    @Nullable TlsFiles tls,
    @Nullable BearerToken token,
    TransportLimits limits,
    boolean replica) {}
