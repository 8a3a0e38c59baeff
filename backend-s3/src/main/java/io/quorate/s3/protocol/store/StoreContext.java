// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

/** The shared components through which a replica accesses its group's objects. */
public record StoreContext(
    ReplicaContext context,
    RootManifestCache rootCache,
    RootReader reader,
    StoreRequestTracker requests,
    TimerQueue timers) {}
