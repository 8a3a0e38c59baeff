// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.watch.Event;
import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.StandardStream;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Change;
import io.quorate.samples.kv.KvResult.Changes;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.samples.kv.KvResult.Page;
import io.quorate.samples.kv.KvResult.Swap;
import io.quorate.samples.kv.KvResult.Written;
import io.quorate.samples.kv.KvStateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv}: commands that read and write the key-value store. */
@Command(
    name = "kv",
    description = "Reads and writes the key-value service of a running group.",
    subcommands = {
      KvCommands.Get.class,
      KvCommands.Put.class,
      KvCommands.Delete.class,
      KvCommands.CompareAndSet.class,
      KvCommands.Increment.class,
      KvCommands.Scan.class,
      KvCommands.Watch.class,
      LoadCommand.class
    })
public final class KvCommands extends CommandGroup {

  /** The options and output formats of the commands that access single keys or ranges. */
  abstract static class StoreCommand extends ClientCommand {

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean json;

    /** Runs the command on the group's log, and returns the exit status. */
    abstract int run(ReplicatedLog log) throws InterruptedException;

    @Override
    protected int run(QuorateClient client) throws InterruptedException {
      return run(client.log());
    }

    void print(String text, ObjectNode object) {
      out().println(json ? object.toString() : text);
    }

    /** Prints one row of a list, with tabs between the fields. */
    void printRow(ObjectNode object, String... fields) {
      out()
          .println(
              json
                  ? object
                  : Stream.of(fields)
                      .map(FormatUtils::escapeControlCharacters)
                      .collect(Collectors.joining("\t")));
      stopIfOutputLost();
    }

    /** Prints the reason for a failure, or {@code object} with --json, and returns status 1. */
    int fail(String reason, ObjectNode object) {
      if (json) {
        out().println(object);
      } else {
        err().println("quorate: " + FormatUtils.escapeControlCharacters(reason));
      }
      return 1;
    }
  }

  /** A command that changes one key, and therefore needs a session. */
  abstract static class WriteCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "<key>")
    String key;

    abstract int write(KvClient store);

    @Override
    int run(ReplicatedLog log) {
      try (KvClient store = KvClient.open(log).join()) {
        return write(store);
      }
    }

    ObjectNode toJson(Written written) {
      return Json.object()
          .put("key", key)
          .put("revision", written.revision())
          .put("existed", written.existed());
    }
  }

  /** A command that reads the keys with a prefix. */
  abstract static class RangeCommand extends StoreCommand {
    @Mixin ReadOptions reads;

    @Parameters(
        arity = "0..1",
        paramLabel = "<prefix>",
        defaultValue = "",
        description = "Include only keys with this prefix.")
    String prefix;
  }

  private static ObjectNode toJson(Item item) {
    return Json.object()
        .put("key", item.key())
        .put("value", item.value())
        .put("revision", item.revision());
  }

  @Command(
      name = "get",
      description = "Prints the value of a key. Exits with status 1 if the key does not exist.")
  static final class Get extends StoreCommand {
    @Mixin private ReadOptions reads;

    @Parameters(paramLabel = "<key>")
    private String key;

    @Override
    int run(ReplicatedLog log) {
      Optional<Item> item = KvClient.reading(log).get(key, reads.consistency()).join();
      if (item.isEmpty()) {
        return fail("key not found: " + key, Json.object().put("key", key).putNull("value"));
      }
      if (json) {
        out().println(toJson(item.get()));
      } else {
        printValue(item.get().value());
      }
      stopIfOutputLost();
      return 0;
    }
  }

  @Command(name = "put", description = "Sets the value of a key.")
  static final class Put extends WriteCommand {
    @Parameters(index = "1", paramLabel = "<value>")
    private String value;

    @Override
    int write(KvClient store) {
      Written written = store.put(key, value).join();
      print("ok, revision " + written.revision(), toJson(written));
      return 0;
    }
  }

  @Command(name = "delete", description = "Deletes a key if it exists.")
  static final class Delete extends WriteCommand {
    @Override
    int write(KvClient store) {
      Written written = store.delete(key).join();
      print(
          written.existed() ? "deleted, revision " + written.revision() : "key not found",
          toJson(written));
      return 0;
    }
  }

  @Command(
      name = "cas",
      description = "Sets a key if it has the expected value. Otherwise exits with status 1.")
  static final class CompareAndSet extends WriteCommand {
    @Parameters(index = "1", paramLabel = "<value>")
    private String value;

    @ArgGroup(multiplicity = "1")
    private @Nullable ExpectedValue expected;

    /** Mutually exclusive options for the expected value. */
    static final class ExpectedValue {
      @Option(
          names = "--expect",
          required = true,
          paramLabel = "<value>",
          description = "The expected current value of the key.")
      private @Nullable String value;

      @Option(
          names = "--absent",
          required = true,
          description = "Set the key only if it does not exist.")
      private boolean absent;
    }

    @Override
    int write(KvClient store) {
      ExpectedValue given = expected;
      Optional<String> wanted =
          given == null || given.absent ? Optional.empty() : Optional.ofNullable(given.value);
      Swap swap = store.compareAndSet(key, wanted, value).join();
      ObjectNode object =
          Json.object()
              .put("key", key)
              .put("swapped", swap.swapped())
              .put("revision", swap.revision())
              .put("value", swap.current().orElse(null));
      if (swap.swapped()) {
        print("ok, revision " + swap.revision(), object);
        return 0;
      }
      return fail(
          swap.current()
              .map(current -> key + " has the value " + current)
              .orElse(key + " does not exist"),
          object);
    }
  }

  @Command(
      name = "incr",
      description = "Increments the integer value of a key and prints the result.")
  static final class Increment extends WriteCommand {
    @Option(
        names = "--by",
        paramLabel = "<number>",
        defaultValue = "1",
        description = "The amount to add; default ${DEFAULT-VALUE}.")
    private long delta;

    @Override
    int write(KvClient store) {
      long sum = store.increment(key, delta).join();
      print(Long.toString(sum), Json.object().put("key", key).put("value", sum));
      return 0;
    }
  }

  @Command(
      name = "scan",
      description = "Prints keys and values in ascending key order.",
      footer = {"", "Each page is read atomically, but a scan of several pages is not."})
  static final class Scan extends RangeCommand {
    @Option(
        names = "--limit",
        paramLabel = "<n>",
        description = "Maximum number of keys; default: all.")
    private long limit;

    @Override
    int run(ReplicatedLog log) {
      KvClient store = KvClient.reading(log);
      StandardStream.restrictNewFile(spec().commandLine().getOut());
      long remaining = limit <= 0 ? Long.MAX_VALUE : limit;
      String after = "";
      boolean more = true;
      while (more && remaining > 0) {
        int pageSize = (int) Math.min(remaining, KvStateMachine.ANSWER_ITEMS_MAX);
        Page page = store.scan(prefix, after, pageSize, reads.consistency()).join();
        for (Item item : page.items().stream().limit(pageSize).toList()) {
          printRow(toJson(item), item.key(), item.value());
          after = item.key();
          remaining--;
        }
        more = page.more() || page.items().size() > pageSize;
      }
      if (more) {
        warn("more keys match, but --limit is " + limit + ". Omit it to print all keys");
      }
      return 0;
    }
  }

  @Command(
      name = "watch",
      description = "Prints changes as they happen, until interrupted or the group is unavailable.")
  static final class Watch extends RangeCommand {
    private static final int PAGE_SIZE = 500;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

    @Option(
        names = "--since",
        paramLabel = "<revision>",
        description = "Start after this revision; default: only new changes.")
    private @Nullable Long since;

    @Option(names = "--count", paramLabel = "<n>", description = "Exit after this many changes.")
    private @Nullable Long count;

    @Option(
        names = "--poll-interval",
        paramLabel = "<time>",
        defaultValue = "200ms",
        description =
            "Polling interval while the group delivers no events; default ${DEFAULT-VALUE}.")
    private Duration pollInterval;

    private long seen;
    private long remaining;
    private boolean supportsWatch = true;

    /** How long to wait for an event before polling the store for changes. */
    private Duration eventTimeout = IDLE_TIMEOUT;

    @Override
    public Integer call() throws Exception {
      if (count != null && count < 0) {
        throw CommandException.usageError("--count cannot be negative, was " + count);
      }
      return super.call();
    }

    @Override
    int run(ReplicatedLog log) throws InterruptedException {
      KvClient store = KvClient.reading(log);
      Long from = since;
      seen = from != null ? from : latestRevision(store);
      remaining = count == null ? Long.MAX_VALUE : count;
      while (remaining > 0) {
        Changes changes = poll(store);
        if (changes.lost()) {
          throw CommandException.failed(
              "changes after revision "
                  + seen
                  + " are no longer retained, or a disaster recovery truncated the history. Run"
                  + " 'kv scan' to read the current state, then start a new watch");
        }
        changes.changes().forEach(this::print);
        seen = changes.upTo();
        if (!changes.changes().isEmpty()) {
          // Polling found changes that the watch did not report, so poll more often.
          eventTimeout = pollInterval;
        } else if (!streamEvents(log)) {
          throw CommandException.failed(
              "a disaster recovery truncated the history, and changes up to revision "
                  + seen
                  + " may have been undone. Run 'kv scan' to read the current state, then start a"
                  + " new watch");
        }
      }
      return 0;
    }

    private Changes poll(KvClient store) {
      int pageSize = (int) Math.min(remaining, PAGE_SIZE);
      try {
        return store.changes(prefix, seen, pageSize, reads.consistency()).join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof ConsensusException failure) {
          // The client closes if its group was replaced or rolled back, which reuses revisions.
          String advice =
              failure instanceof Closed
                  ? "Then read the state with 'kv scan', and start a new watch"
                  : "Resume it with --since " + seen;
          throw CommandException.failed(
              "the watch has stopped: " + failure.getMessage() + ". " + advice);
        }
        throw e;
      }
    }

    /**
     * Prints events until the watch times out or a gap in the events is detected.
     *
     * @return false if a recovery has truncated the history
     */
    private boolean streamEvents(ReplicatedLog log) throws InterruptedException {
      if (!supportsWatch) {
        TimeUnit.NANOSECONDS.sleep(pollInterval.toNanos());
        return true;
      }
      try (var watch = log.watch(seen + 1)) {
        while (remaining > 0) {
          Event event = watch.next(eventTimeout);
          if (event == null) {
            return true;
          }
          Change change = Change.of(event);
          seen = change.revision();
          eventTimeout = IDLE_TIMEOUT;
          if (change.key().startsWith(prefix)) {
            print(change);
          }
        }
      } catch (EventsGone e) {
        // If the events have only expired, poll the store, which keeps a longer change history.
        boolean replaced = seen > 0 && e.firstIndex() <= seen + 1;
        return !replaced && !RecoveryStartPosition.isRecoveryGap(seen, e.firstIndex());
      } catch (ReadRefused | Closed e) {
        supportsWatch = false;
      }
      return true;
    }

    private long latestRevision(KvClient store) {
      return store.changes(prefix, Long.MAX_VALUE - 1, 1, reads.consistency()).join().last();
    }

    private void print(Change change) {
      remaining--;
      ObjectNode object =
          Json.object()
              .put("revision", change.revision())
              .put("key", change.key())
              .put("value", change.value().orElse(null));
      String revision = Long.toString(change.revision());
      if (change.value().isPresent()) {
        printRow(object, revision, "put", change.key(), change.value().get());
      } else {
        printRow(object, revision, "delete", change.key());
      }
    }
  }
}
