// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.quorate.api.GroupId;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.group.GroupHistory;
import io.quorate.grpc.ByteBudget;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.access.CallerIdentity;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The group that a plain call is addressed to. Commands, reads and watches have separate shares of
 * its memory, so that slow readers cannot block commands.
 *
 * @param open returns false once the replica is closing
 * @param refusals counts the requests and responses that did not fit
 */
public record PlainGroup(
    GroupId name,
    EventLoops loops,
    ProxyClient proxy,
    BiFunction<Attributes, Metadata, CallerIdentity> callers,
    BooleanSupplier open,
    Supplier<GroupHistory> history,
    ByteBudget commands,
    ByteBudget reads,
    ByteBudget watches,
    LongAdder refusals) {}
