// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.Role;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.Observer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Stops all parts of one replica for good; the first reason stays. Safe for several threads. */
public final class HaltSwitch {
  /**
   * Why nothing runs any more.
   *
   * @param aside whether the process is to stay, for operators to ask it
   */
  private record Stop(String reason, boolean aside) {}

  private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
  private final Observer observer;
  private final BiConsumer<Role, String> ended;

  /**
   * Of a replica that runs.
   *
   * @param ended is told once what the replica is from then on, and why
   */
  public HaltSwitch(Observer observer, BiConsumer<Role, String> ended) {
    this.observer = observer;
    this.ended = ended;
  }

  /** Null while the replica runs. */
  public @Nullable String reason() {
    Stop stopped = stop.get();
    return stopped == null ? null : stopped.reason;
  }

  public boolean halted() {
    return stop.get() != null;
  }

  /** Whether it stopped because it must take no part, rather than by a fault. */
  public boolean aside() {
    Stop stopped = stop.get();
    return stopped != null && stopped.aside;
  }

  /** What callers are told; only once halted. */
  public String sentence() {
    return (aside() ? "the replica takes no part in its group: " : "the replica halted: ")
        + reason();
  }

  /** Returns the refusal for calls that were not started. Valid only once halted. */
  public Refusal refusal() {
    return Refusal.of(RefusalCode.HALTED, sentence());
  }

  public void halt(String why) {
    if (stop.compareAndSet(null, new Stop(why, false))) {
      ended.accept(Role.HALTED, why);
      observer.onHalt(why);
    }
  }

  /** Stops all parts, but for the answers to operators. */
  public void standAside(String why) {
    if (stop.compareAndSet(null, new Stop(why, true))) {
      ended.accept(Role.RECOVERING, why);
      observer.onStandAside(why);
    }
  }

  /** Stops all parts because the owner wants it; nothing to report. */
  public void close() {
    stop.compareAndSet(null, new Stop("closed", false));
  }

  public void halt(String part, Throwable failure) {
    String text = failure.getMessage();
    halt(part + ": " + (text == null ? failure.toString() : text));
  }
}
