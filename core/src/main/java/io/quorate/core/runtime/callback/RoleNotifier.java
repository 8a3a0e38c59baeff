// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.api.RoleChange;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.Trace;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies role listeners and leader tasks of a replica's role. Forwards all calls to another
 * observer.
 */
public final class RoleNotifier implements ReplicaObserver, AutoCloseable {
  /** How long closing waits for listeners and interrupted leader tasks. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /** The application's listeners and leader tasks. Several replicas may share one instance. */
  public record Callbacks(List<Consumer<RoleChange>> listeners, List<Lead.Duty> leaderTasks) {
    /** An instance without listeners or leader tasks. */
    public static final Callbacks NONE = new Callbacks(List.of(), List.of());

    /** Makes immutable copies of the lists. */
    public Callbacks {
      listeners = List.copyOf(listeners);
      leaderTasks = List.copyOf(leaderTasks);
    }
  }

  private final Callbacks callbacks;
  private final ReplicaObserver delegate;
  private final Consumer<String> onHalt;
  private final List<RoleChangeQueue> queues = new ArrayList<>();
  private final List<LeaderTaskRunner> runners = new ArrayList<>();
  private RoleChange last = new RoleChange(Role.FOLLOWER, 0, Optional.empty(), "starting");
  private boolean stopped;
  private boolean closed;

  /**
   * Creates a notifier that delivers no roles until {@link #start} is called.
   *
   * @param onHalt receives the reason for a halt on the replica's thread, and must not block
   */
  public RoleNotifier(Callbacks callbacks, ReplicaObserver delegate, Consumer<String> onHalt) {
    this.callbacks = callbacks;
    this.delegate = delegate;
    this.onHalt = onHalt;
  }

  /**
   * Starts notifying the listeners, beginning with the current role.
   *
   * @param replica supplies the observed replica. It must wait while the replica is being replaced
   * @param log the log that leader tasks use
   */
  public void start(
      Supplier<@Nullable Replica> replica, ReplicatedLog log, ProcessResources resources) {
    start(replica, log, new ThreadCallbackScheduler(resources));
  }

  /** Like {@link #start(Supplier, ReplicatedLog, ProcessResources)}, with a custom scheduler. */
  public synchronized void start(
      Supplier<@Nullable Replica> replica, ReplicatedLog log, CallbackScheduler scheduler) {
    for (Lead.Duty duty : callbacks.leaderTasks()) {
      runners.add(new LeaderTaskRunner(duty, replica, log, scheduler));
    }
    runners.forEach(each -> queues.add(new RoleChangeQueue(scheduler, each)));
    callbacks.listeners().forEach(each -> queues.add(new RoleChangeQueue(scheduler, each)));
    queues.forEach(feed -> feed.offer(last));
  }

  @Override
  public void onRole(io.quorate.core.protocol.RoleChange change) {
    delegate.onRole(change);
    Optional<NodeId> leader = Optional.ofNullable(change.leader());
    notifyListeners(new RoleChange(change.role(), change.epoch(), leader, change.reason()), false);
  }

  @Override
  public synchronized void onSwitch(String backend) {
    delegate.onSwitch(backend);
    stopped = closed;
    notifyListeners(
        new RoleChange(Role.FOLLOWER, last.epoch(), Optional.empty(), "switching to " + backend),
        false);
  }

  @Override
  public void onHalt(String reason) {
    delegate.onHalt(reason);
    stop(Role.HALTED, reason);
    onHalt.accept(reason);
  }

  @Override
  public void onExcluded(String reason) {
    delegate.onExcluded(reason);
    stop(Role.RECOVERING, reason);
  }

  private synchronized void stop(Role role, String reason) {
    notifyListeners(new RoleChange(role, last.epoch(), Optional.empty(), reason), true);
  }

  /**
   * Notifies the listeners of a role change. Changes that arrive after the replica has halted are
   * ignored.
   */
  private synchronized void notifyListeners(RoleChange change, boolean permanent) {
    boolean same =
        change.role() == last.role()
            && change.epoch() == last.epoch()
            && change.leader().equals(last.leader());
    if (stopped || same) {
      return;
    }
    stopped = permanent;
    last = change;
    queues.forEach(feed -> feed.offer(change));
  }

  @Override
  public void onCommit(long slot) {
    delegate.onCommit(slot);
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    delegate.onApplied(entry, outbox);
  }

  @Override
  public void onTrace(Trace trace) {
    delegate.onTrace(trace);
  }

  /** Stops all leader tasks and notifications, and waits briefly for them. */
  @Override
  public void close() {
    List<CallbackGroup> working = new ArrayList<>();
    synchronized (this) {
      stopped = true;
      closed = true;
      queues.forEach(feed -> working.add(feed.close()));
    }
    runners.forEach(each -> working.addAll(each.close()));

    long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    try {
      for (CallbackGroup each : working) {
        each.await(deadline);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    working.forEach(CallbackGroup::interrupt);
  }
}
