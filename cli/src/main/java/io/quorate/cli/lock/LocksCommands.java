// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Table;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.Holder;
import io.quorate.coordination.LockStatus;
import io.quorate.node.QuorateClient;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate locks}: finds and breaks stuck locks. */
@Command(
    name = "locks",
    description = "Lists and revokes locks, or resumes them after a recovery.",
    subcommands = {
      LocksCommands.ListLocks.class,
      LocksCommands.Revoke.class,
      LocksCommands.Resume.class
    })
public final class LocksCommands extends CommandGroup {
  /** A command that uses the coordination service of a running group. */
  abstract static class LocksCommand extends ClientCommand {

    abstract void run(Coordination coordination);

    @Override
    protected int run(QuorateClient client) {
      try (Coordination coordination = Coordination.of(client.log())) {
        // A read reveals another state machine without writing to it.
        LockErrors.explain(coordination.lock("any")::holder);
        run(coordination);
        return 0;
      }
    }
  }

  @Command(name = "list", description = "Lists the holders and waiters of all locks and elections.")
  static final class ListLocks extends LocksCommand {
    @Override
    void run(Coordination coordination) {

      var table = new Table("LOCK", "STATE", "TOKEN", "OWNER");
      for (LockStatus lock : coordination.locks()) {
        String state = lock.revoked() ? "revoked" : "held";
        lock.holder()
            .ifPresent(holder ->
                table.add(lock.name(), state, Long.toString(holder.token()), holder.name()));
        lock.waiters().forEach(waiter -> table.add(lock.name(), "waiting", "-", waiter));
      }
      table.print(out());
      Duration pause = coordination.recoveryPause();
      if (pause.isPositive()) {
        err()
            .println(
                "The group was recovered, and grants no lock for about "
                    + FormatUtils.formatDuration(pause)
                    + ". To shorten this, run 'quorate locks resume --longest-lease DURATION'.");
      }
    }
  }

  @Command(
      name = "revoke",
      description = "Ends a holder's lease.",
      footer = {
        "",
        "The lock passes on when the holder has released it, or its lease has run out."
      })
  static final class Revoke extends LocksCommand {
    @Parameters(paramLabel = "<name>", description = "The name of the lock.")
    private String name;

    @Option(
        names = "--token",
        required = true,
        paramLabel = "<number>",
        description = "The holder's fencing token, from 'quorate locks list'.")
    private long token;

    @Override
    void run(Coordination coordination) {
      Optional<Holder> holder = LockErrors.explain(() -> coordination.lock(name).holder());
      if (holder.isEmpty() || !coordination.lock(name).revoke(token)) {
        throw CommandException.failed(
            "token " + token + " does not hold lock " + name + ". Run 'quorate locks list'");
      }
      out()
          .println(
              FormatUtils.escapeControlCharacters(
                  "Revoked the lease of "
                      + holder.get().name()
                      + ". Lock "
                      + name
                      + " passes on when it is released or expires."));
    }
  }

  @Command(
      name = "resume",
      description = "Shortens the pause in which a restored or recovered group grants no lock.")
  static final class Resume extends LocksCommand {
    @Option(
        names = "--longest-lease",
        required = true,
        paramLabel = "<duration>",
        description = "The longest lease that any client used before the recovery, such as 10s.")
    private Duration longestLease;

    @Override
    void run(Coordination coordination) {

      try {
        coordination.shortenRecoveryPause(longestLease);
      } catch (IllegalArgumentException e) {
        throw CommandException.usageError("--longest-lease must be between 1s and 5m");
      }
      Duration pause = coordination.recoveryPause();
      out()
          .println(
              pause.isZero()
                  ? "The group grants locks."
                  : "The group grants locks again in " + FormatUtils.formatDuration(pause) + ".");
    }
  }
}
