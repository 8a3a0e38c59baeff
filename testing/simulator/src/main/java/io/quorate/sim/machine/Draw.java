// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import java.util.random.RandomGenerator;

/**
 * Thinks of what a client asks next.
 *
 * @param <T> commands or queries
 */
public interface Draw<T> {
  /**
   * The next one.
   *
   * @param random the only source of chance, so that a seed gives the same run again
   * @param client number of the client, from 1
   */
  T draw(RandomGenerator random, int client);
}
