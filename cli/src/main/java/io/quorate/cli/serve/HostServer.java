// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.cli.serve.ServedGroup.State;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Runs one group for each configuration file in a directory, and follows changes to the list. */
final class HostServer {
  private static final long SCAN_MILLIS = 1_000;
  private static final int STEP_THREADS = 16;

  private final GroupFiles files;
  private final String node;
  private final ServedGroup.Context context;
  private final boolean ignoreFailed;

  /** Sorted, so that all hosts start their groups in the same order and few lack a quorum. */
  private final Map<Path, ServedGroup> groups = new ConcurrentSkipListMap<>();

  private final Set<Path> inProgress = ConcurrentHashMap.newKeySet();
  private final Executor steps =
      ThreadPools.bounded(ProcessResources.SHARED, "quorate-serve", STEP_THREADS);
  private final CountDownLatch stopping = new CountDownLatch(1);
  private Set<Path> listed = Set.of();
  private boolean listingFailed;
  private volatile HostHealth health = new HostHealth(true, false, 0, "is starting");

  HostServer(String node, ServedGroup.Context context, boolean ignoreFailed) {
    this.files = context.directory();
    this.node = node;
    this.context = context;
    this.ignoreFailed = ignoreFailed;
  }

  /** Serves until the process is shut down. Throws if no group can be started at all. */
  int run(LogLevelReloader log) throws InterruptedException {
    Thread hook = new Thread(this::shutDown, "quorate-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    MonitoringServer monitoring = context.monitoring();
    if (monitoring != null) {
      monitoring.attach(this);
    }
    boolean anyStarted = false;
    try {
      do {
        log.reloadIfChanged();
        anyStarted = anyStarted || groups.values().stream().anyMatch(ServedGroup::isRunning);
        if (!anyStarted
            && !groups.isEmpty()
            && groups.values().stream().allMatch(group -> group.state() == State.FAILED)) {
          throw new StartException("no group in " + files.directory() + " can be started");
        }
        scan();
        health =
            HostHealth.of(
                groups.values().stream().map(ServedGroup::summary).toList(),
                health.caughtUp(),
                ignoreFailed);
      } while (!stopping.await(SCAN_MILLIS, TimeUnit.MILLISECONDS));
    } finally {
      if (stopping.getCount() > 0) {
        // The hook would exit with status 0.
        Runtime.getRuntime().removeShutdownHook(hook);
        Runtime.getRuntime().addShutdownHook(new Thread(NonBlockingOutputStream::drain));
      }
    }
    hook.join();
    return 0;
  }

  private synchronized void scan() {
    if (stopping.getCount() == 0) {
      return;
    }
    Set<Path> before = listed;
    try {
      listed = files.list();
      listingFailed = false;
    } catch (ConfigurationException e) {
      if (!listingFailed) {
        context.err().println("quorate: " + e.getMessage() + ". The groups keep running");
      }
      listingFailed = true;
    }
    listed.forEach(file -> groups.computeIfAbsent(file, key -> new ServedGroup(key, context)));
    // A file must be missing twice, because an editor may be replacing it.
    groups.forEach(
        (file, group) -> poll(file, group, listed.contains(file) || before.contains(file)));
  }

  private void poll(Path file, ServedGroup group, boolean fileExists) {
    if (inProgress.contains(file)) {
      return;
    }
    if (group.state() == State.GONE) {
      groups.remove(file);
      return;
    }
    Runnable step = group.poll(fileExists);
    if (step != null) {
      inProgress.add(file);
      steps.execute(() -> {
        try {
          if (stopping.getCount() > 0) {
            step.run();
          }
        } catch (RuntimeException | Error e) {
          group.fail(e);
        } finally {
          inProgress.remove(file);
        }
      });
    }
  }

  /** Returns the health as of the last scan. */
  HostHealth health() {
    HostHealth last = health;
    return stopping.getCount() > 0
        ? last
        : new HostHealth(false, false, last.failed(), "is ending");
  }

  /** The shutdown hook. Exits with status 0 instead of the signal's status. */
  private synchronized void shutDown() {
    stopping.countDown();
    int status = 0;
    try {
      context.host().close();
      context.machines().close();
      context.out().println(node + " has stopped");
    } catch (RuntimeException e) {
      context.err().println("quorate: " + node + ": " + ErrorHandler.describe(e));
      status = 1;
    }
    NonBlockingOutputStream.drain();
    Runtime.getRuntime().halt(status);
  }
}
