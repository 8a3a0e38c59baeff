// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.loop.ForwardingCore;

/** Wraps a backend and checks every step of every replica against a specification. */
public record RefinementCheckingBackend(Backend backend, Explainer checker) implements Backend {

  @Override
  public String name() {
    return backend.name();
  }

  @Override
  public Needs needs() {
    return backend.needs();
  }

  @Override
  public MessageCodec codec() {
    return backend.codec();
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new ForwardingCore(backend.core(seat)) {

      @Override
      public void restore(DurableState state, Now now, Effects out) {
        checker.onRestore(seat.self(), Configuration.ofVoters(seat.members()), state);
        StepOutputRecorder seen = new StepOutputRecorder();
        core.restore(state, now, seen.forwardingTo(out));
        checker.onStep(seat.self(), null, seen, core.status());
      }

      @Override
      public void step(Event event, Now now, Effects out) {
        StepOutputRecorder seen = new StepOutputRecorder();
        core.step(event, now, seen.forwardingTo(out));
        checker.onStep(seat.self(), event, seen, core.status());
      }
    };
  }
}
