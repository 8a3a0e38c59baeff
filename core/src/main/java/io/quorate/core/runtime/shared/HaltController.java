// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.Role;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaObserver;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Permanently stops all components of a replica. If it is halted more than once, only the first
 * reason is recorded. Thread-safe.
 */
public final class HaltController {
  /**
   * The reason for stopping.
   *
   * @param excluded whether the process keeps running to answer status requests
   */
  private record StopReason(String reason, boolean excluded) {}

  private final AtomicReference<@Nullable StopReason> stop = new AtomicReference<>();
  private final ReplicaObserver observer;
  private final BiConsumer<Role, String> onStopped;

  /**
   * Creates the controller for a replica that has not halted.
   *
   * @param onStopped called once with the final role and the reason
   */
  public HaltController(ReplicaObserver observer, BiConsumer<Role, String> onStopped) {
    this.observer = observer;
    this.onStopped = onStopped;
  }

  /** Returns the reason for stopping, or null while the replica runs. */
  public @Nullable String reason() {
    StopReason stopped = stop.get();
    return stopped == null ? null : stopped.reason;
  }

  public boolean isHalted() {
    return stop.get() != null;
  }

  /** Returns true if the replica was excluded from its group, rather than halted by a fault. */
  public boolean excluded() {
    StopReason stopped = stop.get();
    return stopped != null && stopped.excluded;
  }

  /** Returns the error message to send to clients. Call this only after the replica has halted. */
  public String message() {
    return (excluded() ? "the replica is excluded from its group: " : "the replica halted: ")
        + reason();
  }

  /**
   * Returns the error for calls that the replica had not started to process. Valid only after the
   * replica has halted.
   */
  public Refusal refusal() {
    return Refusal.of(RefusalCode.HALTED, message());
  }

  public void halt(String reason) {
    if (stop.compareAndSet(null, new StopReason(reason, false))) {
      onStopped.accept(Role.HALTED, reason);
      observer.onHalt(reason);
    }
  }

  /** Excludes the replica from its group. It stops everything except status reports. */
  public void exclude(String reason) {
    if (stop.compareAndSet(null, new StopReason(reason, true))) {
      onStopped.accept(Role.RECOVERING, reason);
      observer.onExcluded(reason);
    }
  }

  /** Stops the replica for a normal shutdown, without notifying the observer. */
  public void close() {
    stop.compareAndSet(null, new StopReason("closed", false));
  }

  public void halt(String component, Throwable failure) {
    String text = failure.getMessage();
    halt(component + ": " + (text == null ? failure.toString() : text));
  }
}
