// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.GroupId;
import io.quorate.bench.UserMachines;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.core.protocol.StopReason.Action;
import io.quorate.micrometer.ReplicaMetrics;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateNode;
import io.quorate.node.ServeSettings;
import io.quorate.node.plugin.StartException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The group of one file in a served directory. {@link HostServer} runs its steps one at a time, and
 * does not poll it while a step is in progress.
 */
final class ServedGroup {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The objects that all groups of a directory share.
   *
   * @param files the file that defines each group
   */
  record Context(
      QuorateHost host,
      Map<GroupId, Path> files,
      GroupFiles directory,
      UserMachines machines,
      ServeSettings settings,
      @Nullable MonitoringServer monitoring,
      PrintWriter out,
      PrintWriter err) {}

  enum State {
    NEW,
    /** Running, but waiting to be added to the group. */
    JOINING,
    /** Running, but not ready since it started. */
    CATCHING_UP,
    READY,
    /** The start failed for a reason that may be temporary. */
    RETRYING,
    /** Halted or unable to start. It starts again when its file changes. */
    FAILED,
    /** Running, but excluded from the quorum until an operator recovers it. */
    EXCLUDED,
    /** Removed from the group. It starts again when its file changes. */
    REMOVED,
    /** Stopped, because its file is gone. */
    GONE;

    boolean isStarting() {
      return this == NEW || this == CATCHING_UP;
    }

    boolean isFailed() {
      return this == RETRYING || this == FAILED || this == EXCLUDED;
    }
  }

  private final Path file;
  private final Context context;
  private volatile State state = State.NEW;
  private volatile boolean isCopy;
  private CompletableFuture<String> halt = new CompletableFuture<>();
  private @Nullable GroupId group;
  private volatile @Nullable QuorateNode node;
  private UserMachines.@Nullable Instance machine;
  private @Nullable ReplicaMetrics metrics;
  private long modifiedMillis;
  private long startedNanos;
  private boolean warned;

  ServedGroup(Path file, Context context) {
    this.file = file;
    this.context = context;
  }

  State state() {
    return state;
  }

  boolean isRunning() {
    return node != null;
  }

  HostHealth.Group summary() {
    return new HostHealth.Group(String.valueOf(file.getFileName()), state, isCopy);
  }

  /** Updates the state, and returns the blocking step that is due, if any. */
  @Nullable Runnable poll(boolean fileExists) {
    if (!fileExists) {
      return () -> stop(State.GONE, file + " is gone, so its group has stopped. Its data is kept");
    }
    QuorateNode running = node;
    long ageNanos = System.nanoTime() - startedNanos;
    if (running == null) {
      boolean due =
          state == State.NEW
              || (state == State.RETRYING && ageNanos > RETRY_NANOS)
              || file.toFile().lastModified() != modifiedMillis;
      return due ? this::start : null;
    }
    QuorateNode.Belonging belonging = running.belonging();
    if (belonging == QuorateNode.Belonging.REMOVED) {
      return () -> stop(State.REMOVED, ReplicaMessages.removedLine(running));
    }
    if (halt.isDone()) {
      return () -> stopHalted(running);
    }
    if (running.failure().filter(reason -> reason.action() == Action.EXCLUDE).isPresent()) {
      state = State.EXCLUDED;
    } else if (state != State.READY) {
      state = belonging == QuorateNode.Belonging.WAITS ? State.JOINING : State.CATCHING_UP;
      if (running.isReady()) {
        state = State.READY;
        context.out().println(ReplicaMessages.readyLine(running, running.status()));
      } else if (!warned && ageNanos > ReplicaMessages.SLOW_START_NANOS) {
        warned = true;
        report(ReplicaMessages.notReadyMessage(running.status(), running));
      }
    }
    return null;
  }

  private void start() {
    release();
    modifiedMillis = file.toFile().lastModified();
    startedNanos = System.nanoTime();
    warned = false;
    QuorateConfig config = context.directory().read(file);
    Path other = context.files().putIfAbsent(config.group(), file);
    if (other != null) {
      isCopy = true;
      // The file may have been renamed, in which case the group is about to be stopped.
      throw StartException.retryable(
          "group "
              + config.group()
              + " is already defined in "
              + other
              + ". Remove one of the files",
          null);
    }
    group = config.group();
    isCopy = false;
    if (!config.serve().equals(context.settings())) {
      report(
          "'http' and 'logging' are taken from the first file, and differ here. Use the same values"
              + " in all files");
    }
    UserMachines.Instance created =
        ArgumentUtils.parse("", () -> context.machines().create(config));
    machine = created;
    QuorateNode started;
    try {
      started = context.host().start(config, created.machine());
    } catch (RuntimeException e) {
      closeMachine();
      throw e;
    }
    created.deleteWith(started);
    node = started;
    halt = new CompletableFuture<>();
    started.onHalt(halt::complete);
    state = State.CATCHING_UP;
    MonitoringServer monitoring = context.monitoring();
    metrics = monitoring == null ? null : monitoring.addMetrics(started);
  }

  private void stopHalted(QuorateNode halted) {
    String reason = "halted: " + halt.join() + ReplicaMessages.stopReasonSuffix(halted.status());
    node = null;
    modifiedMillis = file.toFile().lastModified();
    context.host().stopAsFailed(halted.config().group(), reason);
    closeMachine();
    fail(CommandException.failed(reason));
  }

  /** Records the failure of a step. */
  void fail(Throwable failure) {
    isCopy |= context.directory().isCopy(file);
    boolean retries = failure instanceof StartException refused && refused.isRetryable();
    report(ErrorHandler.describe(failure));
    report(
        retries
            ? "the start will be retried"
            : "to start the group again, fix the problem and touch this file");
    state = retries ? State.RETRYING : State.FAILED;
  }

  private void stop(State next, String message) {
    modifiedMillis = file.toFile().lastModified();
    release();
    state = next;
    context.out().println(message);
  }

  private void release() {
    node = null;
    if (metrics != null) {
      metrics.close();
      metrics = null;
    }
    if (group != null) {
      context.host().stop(group);
      closeMachine();
      context.files().remove(group);
      group = null;
    }
  }

  private void closeMachine() {
    if (machine != null) {
      machine.close();
      machine = null;
    }
  }

  private void report(String message) {
    context.err().println("quorate: " + file + ": " + message);
  }
}
