// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.grpc.BearerToken;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.access.AccessRules;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code quorate.grpc}.
 *
 * @param tls the TLS files, or null for plaintext
 * @param token the token with which this client or replica authenticates, or null
 * @param access supplies the current access rules, or null to allow everything
 * @param listen the address that a replica binds
 */
public record GrpcSettings(
    TransportLimits limits,
    @Nullable TlsFiles tls,
    @Nullable BearerToken token,
    @Nullable Supplier<AccessRules> access,
    ListenSettings listen) {}
