// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.coordination.LeaseTiming.CALL_TIMEOUT;
import static io.quorate.coordination.LeaseTiming.RETRY_DELAY;
import static java.util.Objects.requireNonNull;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.typed.TypedReceipt;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all ephemeral entries of a client with one renewal. It sends an entry again only if a write
 * has failed or the group has lost it. Writes and removals are submitted in order, so that a write
 * cannot bring back an entry that was closed.
 */
final class EntryRenewer implements GroupClient.Resource {
  /** Leaves most of the log's pending calls to the application. */
  private static final int RESENDS_MAX = 256;

  /** The client's side of one entry. Guarded by its renewer. */
  static final class Entry {
    private final EphemeralKey key;
    private long calls;
    private int pendingCalls;
    private boolean closed;

    /** The value of the latest write that may have been applied. */
    private byte @Nullable [] value;

    private long valueCall;

    private Entry(EphemeralKey key) {
      this.key = key;
    }
  }

  private final GroupClient client;
  private final ClientRuntime runtime;
  private final UUID owner;

  // Guarded by this.
  /** The entries that the group may have. A closed one remains until its removal is confirmed. */
  private final Set<Entry> entries = new LinkedHashSet<>();

  /** The entries whose latest state the current incarnation has not confirmed. */
  private final Set<Entry> unconfirmed = new LinkedHashSet<>();

  private long incarnation;
  private long created;
  private boolean renewing;
  private boolean failing;
  private @Nullable CompletableFuture<Boolean> stopped;

  EntryRenewer(GroupClient client, UUID owner) {
    this.client = client;
    this.owner = owner;
    runtime = client.runtime();
  }

  synchronized Entry newEntry(String map, String key) {
    return new Entry(new EphemeralKey(owner, ++created, map, key));
  }

  synchronized CompletableFuture<TypedReceipt<Result>> set(Entry entry, byte[] value) {
    if (entry.closed || stopped != null) {
      throw new Closed("the ephemeral entry is closed");
    }
    var put = new Command.PutEphemeral(entry.key, value, true);
    var response = track(entry, value, client.log().submit(put));
    entries.add(entry);
    if (!renewing) {
      renewing = true;
      scheduleRenewal();
    }
    return response;
  }

  /** Returns a future that completes when the entry is removed, or waiting is pointless. */
  synchronized CompletableFuture<?> close(Entry entry) {
    entry.closed = true;
    if (stopped != null) {
      return stopped();
    }
    return entries.contains(entry)
        ? SystemRuntime.atMost(sendState(entry), CALL_TIMEOUT)
        : CompletableFuture.allOf();
  }

  private CompletableFuture<?> sendState(Entry entry) {
    byte[] value = entry.closed ? null : requireNonNull(entry.value);
    Command command =
        value == null
            ? new Command.RemoveEphemeral(entry.key)
            : new Command.PutEphemeral(entry.key, value, false);
    return track(entry, value, client.log().submit(command, CALL_TIMEOUT));
  }

  /** Follows the write of a value, or the removal if the value is null. */
  private CompletableFuture<TypedReceipt<Result>> track(
      Entry entry, byte @Nullable [] value, CompletableFuture<TypedReceipt<Result>> response) {
    long call = ++entry.calls;
    entry.pendingCalls++;
    unconfirmed.remove(entry); // If the call fails, the other entries go first.
    runtime.whenDone(response, () -> onResponse(entry, call, value, response));
    return response;
  }

  private synchronized void onResponse(
      Entry entry,
      long call,
      byte @Nullable [] value,
      CompletableFuture<TypedReceipt<Result>> response) {
    entry.pendingCalls--;
    if (value != null && call > entry.valueCall && mayBeApplied(response)) {
      entry.value = value;
      entry.valueCall = call;
    }
    boolean succeeded = !response.isCompletedExceptionally();
    if (succeeded && value != null) {
      onIncarnation(response.resultNow().result().number());
    }
    if ((succeeded && value == null) || (entry.value == null && entry.pendingCalls == 0)) {
      entries.remove(entry);
      unconfirmed.remove(entry);
    } else if (succeeded && call == entry.calls) {
      unconfirmed.remove(entry);
    } else if (!succeeded && entries.contains(entry)) {
      unconfirmed.add(entry);
    }
  }

  private static boolean mayBeApplied(CompletableFuture<?> response) {
    return !(response.state() == CompletableFuture.State.FAILED
        && response.exceptionNow() instanceof ConsensusException failure
        && failure.outcome() != ConsensusException.Outcome.INDETERMINATE);
  }

  private synchronized void onIncarnation(long reported) {
    if (reported != incarnation) {
      incarnation = reported;
      unconfirmed.addAll(entries);
    }
  }

  private void scheduleRenewal() {
    var _ = runtime.schedule(LeaseTiming.renewalNanos(LeaseTiming.DEFAULT), this::renew);
  }

  private synchronized void renew() {
    if (entries.isEmpty() || stopped != null) {
      renewing = false;
      return;
    }
    // A renewal needs no session, and does not queue behind the application's commands.
    var renewal = client.log().submitIdempotent(new Command.RenewOwner(owner), CALL_TIMEOUT);
    List<CompletableFuture<?>> calls = new ArrayList<>(List.of(renewal));
    nextResends().forEach(entry -> calls.add(sendState(entry)));
    var all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    runtime.whenDone(
        renewal,
        () -> {
          if (!renewal.isCompletedExceptionally()) {
            onIncarnation(renewal.resultNow().result().number());
          }
          runtime.whenDone(all, () -> onRenewed(all));
        });
  }

  /** Skips entries with a call in flight, because the old value would undo a write. */
  private List<Entry> nextResends() {
    return unconfirmed.stream()
        .filter(entry -> entry.pendingCalls == 0)
        .limit(RESENDS_MAX)
        .toList();
  }

  private synchronized void onRenewed(CompletableFuture<?> calls) {
    Throwable failure = calls.isCompletedExceptionally() ? calls.exceptionNow() : null;
    if (failure != null && !failing) {
      client.warn("ephemeral entries", "the renewal failed: " + failure.getMessage());
    }
    failing = failure != null;
    if (failure == null && !nextResends().isEmpty()) {
      renew();
    } else if (!(failure instanceof Closed)) {
      scheduleRenewal();
    }
  }

  @Override
  public synchronized void stop() {
    stopped = new CompletableFuture<>();
    if (entries.isEmpty()) {
      stopped.complete(true);
    } else {
      removeAll(stopped, runtime.nanos());
    }
  }

  /** Retries for a while, because the application may have filled the log with its own calls. */
  private void removeAll(CompletableFuture<Boolean> done, long startNanos) {
    var response = client.log().submit(new Command.RemoveOwner(owner), CALL_TIMEOUT);
    runtime.whenDone(
        response,
        () -> {
          if (response.isCompletedExceptionally()
              && GroupClient.isTemporary(GroupClient.unchecked(response.exceptionNow()))
              && runtime.nanos() - startNanos < CALL_TIMEOUT.toNanos()) {
            var _ = runtime.schedule(RETRY_DELAY.toNanos(), () -> removeAll(done, startNanos));
          } else {
            done.complete(true);
          }
        });
  }

  @Override
  public synchronized CompletableFuture<?> stopped() {
    return SystemRuntime.atMost(requireNonNull(stopped), CALL_TIMEOUT);
  }
}
