// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A store wrapper that allows a group to be created only after a successful probe. An existing root
 * is taken as proof of an earlier probe, so reading it is enough even if the store is now degraded.
 *
 * <p>Submitting a request never blocks: the replica itself waits for an unresponsive store and
 * reports that. Thread-safe.
 */
public final class TriedStore implements ObjectStore {
  private static final int LOOKS_MAX = 4;
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ObjectStore store;
  private final String place;
  private final String root;
  private final String scratch;
  private final ProbeOptions options;
  private final Executor aside;
  private final AtomicBoolean probing = new AtomicBoolean();
  private volatile boolean trusted;
  private volatile @Nullable String unfit;
  private volatile String seen = "";
  private int probes;

  /**
   * Wraps a store that has not been probed.
   *
   * @param place the store's name, for use in messages
   * @param root the key of the group's root
   * @param scratch the key prefix that a probe may use
   * @param aside the executor that runs the blocking probe while the replica waits
   */
  public TriedStore(
      ObjectStore store,
      String place,
      String root,
      String scratch,
      ProbeOptions options,
      Executor aside) {
    this.store = store;
    this.place = place;
    this.root = root;
    this.scratch = scratch;
    this.options = options;
    this.aside = aside;
  }

  /**
   * Looks for the group's root and probes the store if there is none. It blocks for at most a few
   * seconds on a slow or unresponsive store, plus the duration of any probe.
   *
   * @return the reason why the store is unusable, or empty if it is usable or that is not yet known
   */
  public Optional<String> look() {
    boolean refused = false;
    for (int look = 0; look < LOOKS_MAX; look++) {
      CompletableFuture<ObjectResult> answer = new CompletableFuture<>();
      store.submit(new ObjectRequest.Get(root, null), LOOK_NANOS << look, answer::complete);
      switch (answer.join()) {
        case ObjectResult.Found found -> {
          trusted = true;
          return Optional.empty();
        }
        case ObjectResult.Absent absent -> {
          return probe();
        }
        case ObjectResult.Refused no -> {
          if (refused) {
            return Optional.of(no.what()); // refused twice
          }
          refused = true;
        }
        default -> {}
      }
    }
    return Optional.empty();
  }

  private synchronized Optional<String> probe() {
    ProbeReport report = StoreProbe.run(store, scratch, options.morePatient(probes++));
    Optional<String> refusal = report.refusal(place);
    trusted = refusal.isEmpty();
    seen = refusal.orElse("");
    unfit = report.unfit() ? seen : null;
    return report.unfit() || report.refused() ? refusal : Optional.empty();
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    boolean founds = request instanceof ObjectRequest.Create && request.key().equals(root);
    if (trusted || !founds) {
      store.submit(request, timeoutNanos, listener);
      return;
    }
    String never = unfit;
    if (never != null) {
      listener.onDone(new ObjectResult.Refused(never));
      return;
    }
    if (probing.compareAndSet(false, true)) {
      try {
        aside.execute(this::probeAside);
      } catch (RejectedExecutionException e) {
        probing.set(false); // the store was closed
      }
    }
    listener.onDone(
        new ObjectResult.Unclear(
            "probing the store before creating the group"
                + (seen.isEmpty() ? "" : "; last result: " + seen)));
  }

  private void probeAside() {
    try {
      var unusedToldOnTheNextRequest = probe();
    } finally {
      probing.set(false);
    }
  }

  @Override
  public SortedMap<String, Long> counters() {
    return store.counters();
  }

  @Override
  public void close() {
    store.close();
  }
}
