// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

/**
 * Registers a backend with the simulator. Plugins are found by {@link java.util.ServiceLoader}, so
 * third-party backends can be tested like the built-in ones.
 */
public interface SimPlugin {
  /** Returns the backend, whose options are derived from the seed. */
  SimBackend backend();
}
