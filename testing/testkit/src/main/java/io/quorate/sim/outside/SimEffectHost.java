// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.outside;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectOptions;
import io.quorate.core.port.EffectHost;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The effect handlers of one running replica. Each handler calls the simulated {@link Receiver}
 * with a timeout.
 */
public final class SimEffectHost implements EffectHost {

  private final NodeId self;
  private final Receiver receiver;
  private final CrashSwitch crashSwitch;
  private final World world;
  private final SimClock clock;
  private final Consumer<Runnable> process;

  /**
   * Creates the handlers.
   *
   * @param process runs a callback as soon as the replica is running, or never if it has crashed
   */
  public SimEffectHost(
      NodeId self,
      Receiver receiver,
      CrashSwitch crashSwitch,
      World world,
      SimClock clock,
      Consumer<Runnable> process) {
    this.self = self;
    this.receiver = receiver;
    this.crashSwitch = crashSwitch;
    this.world = world;
    this.clock = clock;
    this.process = process;
  }

  @Override
  public Map<String, EffectOptions> types() {
    return receiver.types();
  }

  @Override
  public Optional<Duration> maxAge(String type) {
    return receiver.maxAge();
  }

  @Override
  public Running begin(String type, byte[] payload, Attempt attempt, Listener listener) {
    crashSwitch.call("attempt " + attempt.key());
    EffectCall call = new EffectCall(listener);
    receiver.call(self, type, payload, attempt, call);
    long endNanos = clock.now().monotonicNanos() + attempt.timeout().toNanos();
    world.at(clock.worldTimeOf(endNanos), () -> call.failed("timed out without response", false));
    return call;
  }

  /**
   * One attempt to execute an effect. At most one outcome is reported, and none once the attempt
   * has been stopped.
   */
  private final class EffectCall implements Running, Receiver.ResponseCallback {
    private final Listener listener;
    private boolean completed;

    EffectCall(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void done(byte @Nullable [] answer) {
      complete(() -> listener.done(answer));
    }

    @Override
    public void failed(String reason, boolean permanent) {
      complete(() -> listener.failed(reason, permanent));
    }

    private void complete(Runnable callback) {
      process.accept(() -> {
        if (!completed) {
          completed = true;
          callback.run();
        }
      });
    }

    @Override
    public void stop() {
      completed = true;
    }
  }
}
