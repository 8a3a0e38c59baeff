// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.Role;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaObserver;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Permanently stops all components of a replica. If it is halted more than once, only the first
 * reason is recorded. Thread-safe.
 */
public final class HaltController {
  /** A stop, whose reason is null for a normal shutdown. */
  private record Stop(@Nullable StopReason reason, String message) {}

  private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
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
    Stop stopped = stop.get();
    return stopped == null ? null : stopped.message;
  }

  /** Returns the typed reason, or null if the replica is running or was shut down normally. */
  public @Nullable StopReason stopReason() {
    Stop stopped = stop.get();
    return stopped == null ? null : stopped.reason;
  }

  public boolean isHalted() {
    return stop.get() != null;
  }

  /** Returns true if the replica was excluded from its group, rather than halted by a fault. */
  public boolean excluded() {
    StopReason reason = stopReason();
    return reason != null && reason.action() == StopReason.Action.EXCLUDE;
  }

  /** Returns true if the replica halted because the bucket may have lost part of the log. */
  public boolean isBucketLoss() {
    StopReason reason = stopReason();
    return reason == StopReason.BUCKET_DAMAGED || reason == StopReason.BUCKET_MISMATCH;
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

  /**
   * Halts or excludes the replica, depending on the reason.
   *
   * @param message the problem and the fix
   */
  public void stop(StopReason reason, String message) {
    if (!stop.compareAndSet(null, new Stop(reason, message))) {
      return;
    }
    if (excluded()) {
      onStopped.accept(Role.RECOVERING, message);
      observer.onExcluded(message);
    } else {
      onStopped.accept(Role.HALTED, message);
      observer.onHalt(message);
    }
  }

  /** Stops the replica for a normal shutdown, without notifying the observer. */
  public void close() {
    stop.compareAndSet(null, new Stop(null, "closed"));
  }

  /** Halts the replica because one of its components threw an exception. */
  public void halt(String component, Throwable failure) {
    String text = failure.getMessage();
    String message = component + ": " + (text == null ? failure.toString() : text);
    if (failure instanceof StorageFault || failure instanceof NoSpace) {
      stop(StopReason.STORAGE_FAILED, message);
    } else {
      String fix =
          failure instanceof OutOfMemoryError ? "Give the JVM more memory (-Xmx)" : "Fix the cause";
      stop(StopReason.UNEXPECTED_ERROR, message + ". " + fix + " and restart the replica");
    }
  }
}
