// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.Role;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.Observer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Permanently stops all components of one replica, and keeps the first reason. Thread-safe. */
public final class HaltSwitch {
  /**
   * The reason for stopping.
   *
   * @param aside whether the process keeps running to answer status requests
   */
  private record Stop(String reason, boolean aside) {}

  private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
  private final Observer observer;
  private final BiConsumer<Role, String> ended;

  /**
   * Creates the switch of a running replica.
   *
   * @param ended called once with the final role and the reason
   */
  public HaltSwitch(Observer observer, BiConsumer<Role, String> ended) {
    this.observer = observer;
    this.ended = ended;
  }

  /** Returns the reason for stopping, or null while the replica runs. */
  public @Nullable String reason() {
    Stop stopped = stop.get();
    return stopped == null ? null : stopped.reason;
  }

  public boolean halted() {
    return stop.get() != null;
  }

  /** Returns true if the replica was excluded from its group, rather than halted by a fault. */
  public boolean aside() {
    Stop stopped = stop.get();
    return stopped != null && stopped.aside;
  }

  /** Returns the error message for callers. Valid only once halted. */
  public String sentence() {
    return (aside() ? "the replica is excluded from its group: " : "the replica halted: ")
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

  /** Excludes the replica from its group. It stops everything except status reports. */
  public void standAside(String why) {
    if (stop.compareAndSet(null, new Stop(why, true))) {
      ended.accept(Role.RECOVERING, why);
      observer.onStandAside(why);
    }
  }

  /** Stops the replica for a normal shutdown, without notifying the observer. */
  public void close() {
    stop.compareAndSet(null, new Stop("closed", false));
  }

  public void halt(String part, Throwable failure) {
    String text = failure.getMessage();
    halt(part + ": " + (text == null ? failure.toString() : text));
  }
}
