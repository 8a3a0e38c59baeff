// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;

/**
 * Registers the backend with Quorate and its simulator. It is not for production: its log grows
 * without limit, and it cannot change members or recover from a damaged disk.
 *
 * @param electionsOnly whether the log stays empty, as in the first stage of the exercise
 */
public record TeachingBackend(boolean electionsOnly) implements Backend, BackendPlugin, SimPlugin {
  /** Called by {@link java.util.ServiceLoader}. */
  public TeachingBackend() {
    this(false);
  }

  @Override
  public String name() {
    return "teaching";
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new Server(seat, electionsOnly);
  }

  @Override
  public MessageCodec codec() {
    return new WireFormat();
  }

  @Override
  public Module configure(ConfigSection section) {
    return binder -> binder.bind(Backend.class).toInstance(this);
  }

  @Override
  public SimBackend backend() {
    return SimBackend.of(name(), random -> this);
  }
}
