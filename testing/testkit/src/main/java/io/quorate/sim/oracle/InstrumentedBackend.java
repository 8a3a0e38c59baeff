// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.core.log.DurableState;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.loop.ForwardingCore;
import java.util.function.Consumer;

/** A backend that reports every protocol input and output to an observer. */
public final class InstrumentedBackend extends ForwardingBackend {
  private final CoreObserver observer;
  private final Consumer<ReplicaCore> onCoreCreated;

  /**
   * Creates a backend that observes the protocol core of one replica process.
   *
   * @param onCoreCreated receives the core when it is created
   */
  public InstrumentedBackend(
      Backend backend, CoreObserver observer, Consumer<ReplicaCore> onCoreCreated) {
    super(backend);
    this.observer = observer;
    this.onCoreCreated = onCoreCreated;
  }

  @Override
  public ReplicaCore core(Seat seat) {
    ReplicaCore observed =
        new ForwardingCore(backend.core(seat)) {
          @Override
          public void restore(DurableState state, Now now, Effects out) {
            observer.onRestore(state);
            core.restore(state, now, new ProtocolOutputInterceptor(out, observer));
            observer.afterStep(core);
          }

          @Override
          public void step(Event event, Now now, Effects out) {
            observer.beforeStep(event, now);
            core.step(event, now, new ProtocolOutputInterceptor(out, observer));
            observer.afterStep(core);
          }
        };
    onCoreCreated.accept(observed);
    return observed;
  }
}
