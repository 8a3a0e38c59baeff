// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.paxos;

import com.google.inject.Module;
import example.host.Server;
import example.host.Server.Storage;
import example.host.WireFormat;
import example.paxos.Message.Accept;
import example.paxos.Message.Accepted;
import example.paxos.Message.Nack;
import example.paxos.Message.Prepare;
import example.paxos.Message.Promise;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import java.util.List;

/** Registers {@link Paxos} with Quorate and its simulator. It is not for production. */
public record PaxosBackend() implements Backend, BackendPlugin, SimPlugin {
  @Override
  public String name() {
    return "teaching-paxos";
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new Server(seat, Storage.DISK, Paxos::new);
  }

  @Override
  public MessageCodec codec() {
    return new WireFormat(
        List.of(Prepare.class, Promise.class, Accept.class, Accepted.class, Nack.class));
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
