// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

/**
 * How a backend tells the simulator of itself: found by {@link java.util.ServiceLoader}, so that a
 * backend in anybody's module can be tried like those that come with Quorate.
 */
public interface SimPlugin {
  /** The protocol, with options drawn from the seed. */
  SimBackend backend();
}
