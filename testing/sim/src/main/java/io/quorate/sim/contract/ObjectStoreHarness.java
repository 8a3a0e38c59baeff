// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.port.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * A test adapter for an initially empty bucket that several {@link ObjectStore} instances share.
 */
public interface ObjectStoreHarness extends AutoCloseable {

  /** Opens a store on this bucket. Several stores may be open at once, one for each node. */
  ObjectStore open() throws IOException;

  /** Returns the key prefix for this test. No other objects may use it. */
  default String prefix() {
    return "contract/";
  }

  /** Returns true if concurrent calls are supported, or false for a single-threaded simulation. */
  default boolean threaded() {
    return true;
  }

  /** Returns the number of rounds in the concurrency tests. Slow adapters can lower it. */
  default int rounds() {
    return 50;
  }

  /**
   * Waits until a condition holds. The condition may be evaluated any number of times.
   *
   * @return false if the wait timed out
   */
  default boolean await(BooleanSupplier condition) {
    return Await.poll(Duration.ofSeconds(30), 200_000, condition);
  }

  /** Deletes the objects that the test created. */
  @Override
  default void close() throws IOException {}
}
