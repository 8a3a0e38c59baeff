// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: JUnit suites for backends, stores and transports, and shared test helpers. A test class
 * extends or implements a suite and supplies the object under test.
 *
 * <p>Starting points: {@link io.quorate.sim.contract.LogStoreContract}, {@link
 * io.quorate.sim.contract.SnapshotStoreContract}, {@link
 * io.quorate.sim.contract.ObjectStoreContract}, {@link io.quorate.sim.contract.TransportContract},
 * {@link io.quorate.sim.contract.ReplicatedLogContract}, {@link
 * io.quorate.sim.contract.SwarmContract}; {@link io.quorate.sim.contract.LogFixture} makes valid
 * entries.
 */
@NullMarked
package io.quorate.sim.contract;

import org.jspecify.annotations.NullMarked;
