// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.session.SessionLimits;
import org.jspecify.annotations.Nullable;

/**
 * The components of a replica. It takes ownership of the transport and the storage.
 *
 * @param stateMachine the user's state machine, which only the apply loop calls
 * @param effects the side effect handlers, or {@link EffectHost#NONE} if there are none
 * @param tracer receives the executed commands; may be null
 * @param transport must encode messages with a {@link io.quorate.core.verify.PeerMessageCodec}
 * @param accessControl whether a session belongs to the caller that opened it
 */
public record ReplicaComponents(
    Seat seat,
    Backend backend,
    StateMachine stateMachine,
    ReplicaStorage storage,
    Transport transport,
    Clock clock,
    ActorHost host,
    RuntimeLimits limits,
    SessionLimits sessionLimits,
    ConsensusMetrics metrics,
    ReplicaObserver observer,
    EffectHost effects,
    @Nullable CommandTracer tracer,
    ApplyOptions applyOptions,
    LeaderPreference leaderPreference,
    int snapshotIntervalFactorMax,
    RocksDigest rocksDigest,
    boolean accessControl) {}
