// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Subcommand;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.FencedLock;
import io.quorate.coordination.Lease;
import io.quorate.node.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate lock}: runs a command while holding a lock. */
@Command(
    name = "lock",
    description = "Runs a command while holding a lock.",
    customSynopsis = "quorate lock <name> [options] -- <command>...",
    footer = {
      "",
      "The group must run 'quorate serve --machine coordination'. The command gets the fencing"
          + " token in QUORATE_LOCK_TOKEN.",
      "If the lock is lost, the command and its descendants get SIGTERM, and SIGKILL a tenth of"
          + " the lease later. If quorate gets SIGTERM or SIGINT, or the command leaves processes"
          + " behind, they have one lease to exit. After Ctrl-C, they get no second signal during"
          + " that time. Processes that detach are not stopped.",
      "Exit status: that of the command, or 75 if --wait has passed, 76 if the lock was lost,"
          + " 127 if the command cannot start, 1 if the group is unavailable or refuses, and 2"
          + " for a usage error."
    })
public final class LockCommand extends Subcommand {
  private static final int BUSY = 75;
  private static final int LOST = 76;
  private static final int CANNOT_START = 127;

  @Mixin private GroupConnectionOptions group;

  @Parameters(index = "0", paramLabel = "<name>", description = "The name of the lock.")
  private String name;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "<command>",
      description = "The program and its arguments. No shell is used.")
  private List<String> command;

  @Option(
      names = "--lease",
      paramLabel = "<time>",
      defaultValue = "10s",
      description = "How long the lock lasts without a renewal; default ${DEFAULT-VALUE}.")
  private Duration leaseTime;

  @Option(
      names = "--wait",
      paramLabel = "<time>",
      description = "How long to wait for the lock, such as 0s; default: no limit.")
  private @Nullable Duration wait;

  @Override
  public Integer call() {
    List<String> arguments = spec().root().commandLine().getParseResult().expandedArgs();
    int delimiter = arguments.indexOf("--");
    if (delimiter < 0 || arguments.size() - delimiter - 1 != command.size()) {
      // Otherwise the command would lose options such as --timeout, or its first word as the name.
      throw CommandException.usageError(
          "name the lock, and put -- before the command: quorate lock NAME -- COMMAND");
    }
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    try (QuorateClient client = group.connect();
        Coordination coordination = Coordination.of(client.log())) {
      FencedLock lock = open(coordination);
      onShutdown(
          () -> {
            if (!finished.isDone()) {
              caller.interrupt();
              finished.join();
            }
          },
          "quorate-unlock");
      Optional<Lease> acquired = wait == null ? Optional.of(lock.acquire()) : lock.tryAcquire(wait);
      if (acquired.isEmpty()) {
        return fail(BUSY, "lock " + name + " is not free. To wait longer, raise --wait");
      }
      try (Lease lease = acquired.get()) {
        return run(lease);
      }
    } catch (InterruptedException e) {
      return 1; // The JVM is already exiting with the status of the signal.
    } finally {
      finished.complete(true);
    }
  }

  /** Reads the lock first, so that a wrong or unreachable group is reported without a write. */
  private FencedLock open(Coordination coordination) {
    return LockErrors.explain(() -> {
      FencedLock lock = coordination.lock(name).withLease(leaseTime);
      lock.holder().ifPresent(holder -> report("lock " + name + " is held by " + holder.name()));
      return lock;
    });
  }

  private int run(Lease lease) throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("QUORATE_LOCK_TOKEN", Long.toString(lease.token()));
    String locale =
        System.getProperty("quorate.caller.LC_ALL"); // The launcher may have replaced it.
    if (locale != null) {
      builder.environment().compute("LC_ALL", (key, replaced) -> locale.isEmpty() ? null : locale);
    }
    try (ProcessTree tree = ProcessTree.start(builder, this::reportSurvivors)) {
      lease.onLost(() -> tree.stop(leaseTime.dividedBy(10)));
      int status;
      try {
        status = tree.waitFor();
      } finally {
        tree.finish(leaseTime);
      }
      if (lease.isHeld()) {
        return status;
      }
      return fail(
          LOST,
          "lock " + name + " was lost while the command ran. Check the group, or raise --lease");
    } catch (IOException e) {
      return fail(CANNOT_START, String.valueOf(e.getMessage()));
    }
  }

  private void reportSurvivors(String pids) {
    report(
        "cannot stop these processes under lock "
            + name
            + ": "
            + pids
            + ". Waiting until they exit; stop them as their user");
  }

  private int fail(int status, String message) {
    report(message);
    return status;
  }

  private void report(String message) {
    err().println("quorate: " + FormatUtils.escapeMessage(message));
  }
}
