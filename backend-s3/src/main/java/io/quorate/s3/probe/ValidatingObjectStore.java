// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A store wrapper that allows a group to be created only after the store has passed the {@link
 * StoreProbe} checks. The checks are skipped if the group already exists, because they ran when it
 * was created.
 *
 * <p>Submitting a request never blocks: if the store is unresponsive, the replica waits and reports
 * the outage. Thread-safe.
 */
public final class ValidatingObjectStore implements ObjectStore {
  private static final int ATTEMPTS_MAX = 4;
  private static final long ATTEMPT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Logger log =
      ReplicaLogger.of(ValidatingObjectStore.class, ReplicaContext.current());
  private final ObjectStore store;
  private final String location;
  private final String rootKey;
  private final String scratchPrefix;
  private final ProbeOptions options;
  private final Supplier<Optional<String>> settingsCheck;
  private final Executor executor;
  private final AtomicBoolean probing = new AtomicBoolean();
  private volatile boolean verified;
  private volatile @Nullable String failure;
  private volatile String lastResult = "";
  private int probes;

  /**
   * Wraps a store that has not been probed.
   *
   * @param location the store's name, for use in messages
   * @param rootKey the key of the group's root
   * @param scratchPrefix the key prefix that a probe may use
   * @param settingsCheck returns why the bucket's settings would lose the data of a new group
   * @param executor the executor that runs the blocking probe while the replica waits
   */
  public ValidatingObjectStore(
      ObjectStore store,
      String location,
      String rootKey,
      String scratchPrefix,
      ProbeOptions options,
      Supplier<Optional<String>> settingsCheck,
      Executor executor) {
    this.store = store;
    this.location = location;
    this.rootKey = rootKey;
    this.scratchPrefix = scratchPrefix;
    this.options = options;
    this.settingsCheck = settingsCheck;
    this.executor = executor;
  }

  /**
   * Checks whether the group's root manifest exists, and probes the store if it does not. This call
   * blocks for up to a few seconds if the store is unresponsive, plus the wait for another
   * replica's probe and the duration of its own.
   *
   * @return the reason why the store is unusable, or empty if it is usable or the check was
   *     inconclusive
   */
  public Optional<String> checkAtStartup() {
    var readRoot = new ObjectRequest.Get(rootKey, null);
    boolean refused = false;
    // A refusal is always confirmed, even if a slow start of the JVM has used up the attempts.
    for (int attempt = 0; attempt < ATTEMPTS_MAX + (refused ? 1 : 0); attempt++) {
      long timeoutNanos = ATTEMPT_TIMEOUT_NANOS << attempt;
      switch (BlockingObjectStoreClient.sendOnce(store, readRoot, timeoutNanos).join()) {
        case ObjectResult.Found found -> {
          verified = true;
          return Optional.empty();
        }
        case ObjectResult.Absent absent -> {
          return probeUnlessAnotherReplicaDoes();
        }
        case ObjectResult.Refused rejection -> {
          if (refused) {
            // Report the error, because the store has now rejected the request twice.
            return Optional.of(rejection.what());
          }
          refused = true;
        }
        default -> {}
      }
    }
    return Optional.empty();
  }

  private Optional<String> probeUnlessAnotherReplicaDoes() {
    var marker = new ProbeMarker(store, scratchPrefix);
    if (!marker.tryCreate()) {
      log.info("waiting for another replica to check {} and create the group", location);
      if (marker.awaitRoot(rootKey, System::nanoTime)) {
        verified = true;
        return Optional.empty();
      }
    }
    log.info(
        "checking that {} meets the consistency requirements before creating the group", location);
    try {
      return probe();
    } finally {
      marker.delete();
    }
  }

  /** Returns true if the store has violated a requirement, so that another start cannot help. */
  public boolean isUnsafe() {
    return failure != null;
  }

  private synchronized Optional<String> probe() {
    Optional<String> unsafe = settingsCheck.get();
    if (unsafe.isPresent()) {
      failure = unsafe.get();
      return unsafe;
    }
    ProbeReport report =
        StoreProbe.run(
            store, scratchPrefix, options.withLongerTimeouts(probes++), this::logProgress);
    Optional<String> refusal = report.rejectionReason(location);
    verified = refusal.isEmpty();
    lastResult = refusal.orElse("");
    failure = report.failed() ? lastResult : null;
    return report.failed() || report.refused() ? refusal : Optional.empty();
  }

  private void logProgress(StoreRequirement requirement) {
    log.info(
        "bucket check {} of {}: whether {}",
        requirement.ordinal() + 1,
        StoreRequirement.values().length,
        requirement.description());
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    boolean createsGroup = request instanceof ObjectRequest.Create && request.key().equals(rootKey);
    if (verified || !createsGroup) {
      store.submit(request, timeoutNanos, listener);
      return;
    }
    String reason = failure;
    if (reason != null) {
      listener.onDone(new ObjectResult.Refused(reason));
      return;
    }
    if (probing.compareAndSet(false, true)) {
      try {
        executor.execute(this::probeInBackground);
      } catch (RejectedExecutionException e) {
        // The executor rejects tasks after the store has been closed.
        probing.set(false);
      }
    }
    listener.onDone(
        new ObjectResult.Unclear(
            "checking the object store's consistency guarantees before creating the group"
                + (lastResult.isEmpty() ? "" : "; last result: " + lastResult)));
  }

  private void probeInBackground() {
    try {
      var _ = probe();
    } finally {
      probing.set(false);
    }
  }

  @Override
  public OptionalLong wallNanos() {
    return store.wallNanos();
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
