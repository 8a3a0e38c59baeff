// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import com.google.inject.Module;
import example.host.Server;
import example.host.Server.Storage;
import example.host.WireFormat;
import example.raft.Message.AppendEntries;
import example.raft.Message.AppendReply;
import example.raft.Message.RequestVote;
import example.raft.Message.VoteReply;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import java.util.List;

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
    return new Server(seat, electionsOnly ? Storage.NONE : Storage.DISK, RaftAdapter::new);
  }

  @Override
  public MessageCodec codec() {
    return new WireFormat(
        List.of(RequestVote.class, VoteReply.class, AppendEntries.class, AppendReply.class));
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
