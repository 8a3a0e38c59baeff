// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.fake;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DurationRange;
import io.quorate.node.plugin.BackendPlugin;
import java.time.Duration;

/** A fake backend named raft that reads settings but implements no protocol. */
public final class FakeBackendPlugin implements BackendPlugin {

  /** A few typical backend settings. */
  public record Settings(DurationRange electionTimeout, Duration heartbeat, boolean preVote) {
    /** Validates the settings against each other, as a real backend does. */
    public Settings {
      if (!(heartbeat.multipliedBy(2).compareTo(electionTimeout.min()) <= 0)) {
        throw new IllegalArgumentException(
            "quorate.raft.heartbeat-interval must be at most half of"
                + " quorate.raft.election-timeout");
      }
    }
  }

  /** A backend that only exposes its settings. */
  public record FakeBackend(Settings settings) implements Backend {
    @Override
    public String name() {
      return "raft";
    }

    @Override
    public ReplicaCore core(Seat seat) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public MessageCodec codec() {
      return new FakeCodec();
    }
  }

  private static final class FakeCodec implements MessageCodec {
    @Override
    public WireMessage encode(ProtocolMessage message) {
      throw new UnsupportedOperationException("not supported by this fake");
    }

    @Override
    public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
      throw new MalformedMessage("not supported by this fake");
    }
  }

  @Override
  public String name() {
    return "raft";
  }

  @Override
  public Module configure(ConfigSection section) {
    Settings settings =
        new Settings(
            section.range("election-timeout", "150 ms .. 300 ms"),
            section.duration("heartbeat-interval", Duration.ofMillis(50)),
            section.clusterWide().flag("pre-vote", true));
    var _ = section.duration("idle-heartbeat-delay", Duration.ZERO);
    return binder -> binder.bind(Backend.class).toInstance(new FakeBackend(settings));
  }
}
