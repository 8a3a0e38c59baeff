// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import java.util.random.RandomGenerator;

/**
 * Generates random commands or queries for simulated clients.
 *
 * @param <T> the command or query type
 */
public interface Draw<T> {
  /**
   * Returns the next command or query.
   *
   * @param random must be the only source of randomness, so that runs are reproducible
   * @param client the client number, starting at 1
   */
  T draw(RandomGenerator random, int client);
}
