// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A view of a client for records with certain layouts. It checks them until they match once. From
 * then on it relies on the log, which refuses replicas with incompatible layouts. Thread-safe.
 */
final class CheckedLog implements ReplicatedLog {
  private final LogClient client;
  private final LayoutChecks checks;
  private final Layouts layouts;
  private final Duration timeout;
  private volatile boolean commandsMatch;
  private volatile boolean queriesMatch;

  CheckedLog(LogClient client, LayoutChecks checks, Layouts layouts) {
    this.client = client;
    this.checks = checks;
    this.layouts = layouts;
    this.timeout = Duration.ofNanos(client.calls().timeoutNanos());
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    return submit(command, timeout);
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return checks.submit(
        command, LogClient.nanosOf(timeout), commandsMatch ? null : this::checkCommands);
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions options) {
    return openSession(options, timeout);
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions options, Duration timeout) {
    Objects.requireNonNull(options, "options");
    return commandsMatch
        ? client.openSession(options, timeout)
        : afterCheck(timeout, Session::close, rest -> client.openSession(options, rest));
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command) {
    return submitIdempotent(command, timeout);
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command, Duration timeout) {
    return commandsMatch
        ? client.submitIdempotent(command, timeout)
        : afterCheck(timeout, null, rest -> client.submitIdempotent(command, rest));
  }

  @Override
  public CompletableFuture<Receipt> submitAs(long epoch, byte[] command) {
    return commandsMatch
        ? client.submitAs(epoch, command)
        : afterCheck(timeout, null, rest -> client.submitAs(epoch, command));
  }

  private <T> CompletableFuture<T> afterCheck(
      Duration timeout,
      @Nullable Consumer<T> unclaimed,
      Function<Duration, CompletableFuture<T>> call) {
    return checks.after(
        checks.leader, true, this::checkCommands, LogClient.nanosOf(timeout), unclaimed, call);
  }

  @Override
  public CompletableFuture<Receipt> repeat(byte[] ticket) {
    // The session that issued the ticket was checked, but this client decodes the result.
    CompletableFuture<Receipt> receipt = client.repeat(ticket);
    return commandsMatch
        ? receipt
        : checks.beforeResult(receipt, this::resultConflict, LogClient.nanosOf(timeout));
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency) {
    return read(query, consistency, timeout);
  }

  @Override
  public CompletableFuture<byte[]> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    if (queriesMatch) {
      return client.read(query, consistency, timeout);
    }
    boolean needsLeader =
        switch (consistency) {
          case ReadConsistency.Linearizable linearizable -> true;
          case ReadConsistency.Lease lease -> true;
          case ReadConsistency.Bounded bounded -> false;
          case ReadConsistency.Local local -> false;
        };
    return checks.after(
        needsLeader ? checks.leader : checks.anyReplica,
        false,
        this::checkQueries,
        LogClient.nanosOf(timeout),
        null,
        rest -> client.read(query, consistency, rest));
  }

  @Override
  public Watch watch(long fromIndex, int fromOrdinal) {
    return client.watch(fromIndex, fromOrdinal);
  }

  @Override
  public void close() {
    client.close();
  }

  private @Nullable ReadRefused checkCommands(Layouts group) {
    ReadRefused refusal =
        commandsMatch ? null : refusalOf(group.commands(), layouts.commands(), group);
    commandsMatch = refusal == null;
    return refusal;
  }

  private @Nullable ReadRefused checkQueries(Layouts group) {
    ReadRefused refusal =
        queriesMatch ? null : refusalOf(group.queries(), layouts.queries(), group);
    queriesMatch = refusal == null;
    return refusal;
  }

  private @Nullable String resultConflict(Layouts group) {
    return group.results().conflictWith("the group", layouts.results(), "this client");
  }

  private @Nullable ReadRefused refusalOf(Layout expected, Layout sent, Layouts group) {
    ReadRefused.Reason reason = ReadRefused.Reason.MALFORMED_COMMAND;
    String conflict = expected.conflictWith("the group", sent, "this client");
    if (conflict == null) {
      reason = ReadRefused.Reason.MALFORMED_RESULT;
      conflict = resultConflict(group);
    }
    return conflict == null
        ? null
        : new ReadRefused(
            reason,
            "the call was not sent: "
                + conflict
                + ". Use the group's records, and add new components at the end");
  }
}
