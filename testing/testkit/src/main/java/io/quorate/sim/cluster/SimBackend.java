// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Backend;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.world.SimRandom;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A protocol under test, with its configuration and its expected properties.
 *
 * @param name the name in reports and on the command line
 * @param create creates the backend for one run, with random options that all replicas share
 * @param ordinary creates the backend with default options; if null, {@code create} is always used
 * @param traits the properties that the oracle may assume
 * @param invariants creates the protocol-specific invariants for each run
 */
public record SimBackend(
    String name,
    Function<SimRandom, Backend> create,
    @Nullable Supplier<Backend> ordinary,
    Traits traits,
    Supplier<List<ProtocolInvariant>> invariants) {

  /** Creates a backend that has no separate default configuration. */
  public SimBackend(
      String name,
      Function<SimRandom, Backend> create,
      Traits traits,
      Supplier<List<ProtocolInvariant>> invariants) {
    this(name, create, null, traits, invariants);
  }

  /** Returns a variant with default options, for runs that do not randomise them. */
  public SimBackend ordinarily() {
    Supplier<Backend> own = ordinary;
    return own == null ? this : new SimBackend(name, random -> own.get(), null, traits, invariants);
  }

  /**
   * Returns a backend that replicates to its members' disks and has no protocol-specific
   * invariants.
   */
  public static SimBackend of(String name, Function<SimRandom, Backend> create) {
    return new SimBackend(name, create, Traits.REPLICATED_DISKS, List::of);
  }
}
