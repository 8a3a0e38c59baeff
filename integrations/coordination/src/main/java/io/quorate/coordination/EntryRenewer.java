// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.coordination.LeaseTiming.CALL_TIMEOUT;
import static java.util.Objects.requireNonNull;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.typed.TypedReceipt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of an {@link EphemeralEntry}. They are submitted in order, so that a renewal
 * cannot bring back an entry that was closed.
 */
final class EntryRenewer implements GroupClient.Resource {
  private final GroupClient client;
  private final OwnedKey key;

  // Guarded by this. Renewals use the value of the latest write that may have been applied.
  private byte[] value = {};
  private long valueNumber;
  private long writes;
  private int pendingWrites;
  private @Nullable CompletableFuture<?> dropped;

  private boolean failing;

  EntryRenewer(GroupClient client, OwnedKey key) {
    this.client = client;
    this.key = key;
  }

  void set(byte[] newValue) {
    Command keep = new Command.KeepEntry(key, newValue, true);
    CompletableFuture<TypedReceipt<Result>> response;
    long number;
    synchronized (this) {
      if (dropped != null) {
        throw new Closed("the ephemeral entry is closed");
      }
      response = client.log().submit(keep);
      number = ++writes;
      pendingWrites++;
    }
    boolean mayBeApplied = true;
    try {
      client.resultOf(keep, response);
    } catch (ConsensusException e) {
      mayBeApplied = e.outcome() == ConsensusException.Outcome.INDETERMINATE;
      throw e;
    } finally {
      onWritten(number, newValue, mayBeApplied);
    }
  }

  private synchronized void onWritten(long number, byte[] written, boolean mayBeApplied) {
    pendingWrites--;
    if (mayBeApplied && number > valueNumber) {
      valueNumber = number;
      value = written;
    }
  }

  void scheduleRenewal() {
    var _ = client.runtime().schedule(LeaseTiming.renewalNanos(LeaseTiming.DEFAULT), this::renew);
  }

  private synchronized void renew() {
    if (pendingWrites > 0) {
      scheduleRenewal(); // The write renews the entry, and the old value would undo it.
    } else if (dropped == null) {
      var response = client.log().submit(new Command.KeepEntry(key, value, false), CALL_TIMEOUT);
      client.runtime().whenDone(response, () -> onRenewed(response));
    }
  }

  private void onRenewed(CompletableFuture<?> response) {
    Throwable failure = response.isCompletedExceptionally() ? response.exceptionNow() : null;
    if (failure != null && !failing) {
      client.warn("map " + key.map(), "cannot renew " + key.key() + ": " + failure.getMessage());
    }
    failing = failure != null;
    if (!(failure instanceof Closed)) {
      scheduleRenewal();
    }
  }

  @Override
  public synchronized void stop() {
    if (dropped == null) {
      dropped = client.log().submit(new Command.DropEntry(key), CALL_TIMEOUT);
      client.runtime().whenDone(dropped, () -> client.unregister(this));
    }
  }

  @Override
  public synchronized CompletableFuture<?> stopped() {
    return SystemRuntime.atMost(requireNonNull(dropped), CALL_TIMEOUT);
  }
}
