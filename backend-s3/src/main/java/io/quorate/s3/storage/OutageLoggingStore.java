// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Logs a warning once a minute while all requests to a store fail, and again when the store
 * recovers. Thread-safe.
 */
final class OutageLoggingStore implements ObjectStore {
  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Logger log = ReplicaLogger.of(OutageLoggingStore.class, ReplicaContext.current());
  private final ObjectStore store;
  private final String location;
  private boolean failing;
  private boolean logged;
  private long outageStartNanos;
  private long loggedNanos;

  OutageLoggingStore(ObjectStore store, String location) {
    this.store = store;
    this.location = location;
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    store.submit(
        request,
        timeoutNanos,
        result -> {
          try {
            String line = recordResult(result, System.nanoTime());
            if (!line.isEmpty()) {
              log.warn(line);
            }
          } finally { // Notify the listener even if logging fails.
            listener.onDone(result);
          }
        });
  }

  /** Records a result and returns the message to log, or an empty string if none is due. */
  synchronized String recordResult(ObjectResult result, long nowNanos) {
    String lastError =
        switch (result) {
          case ObjectResult.Unclear unclear -> unclear.what();
          case ObjectResult.Refused refused -> refused.what();
          case ObjectResult.Throttled throttled -> "throttled or temporarily unavailable";
          default -> "";
        };
    if (lastError.isEmpty()) {
      boolean recovered = logged;
      failing = false;
      logged = false;
      return recovered
          ? location + " is available again after " + outageSeconds(nowNanos) + " s"
          : "";
    }
    if (!failing) {
      failing = true;
      outageStartNanos = nowNanos;
    }
    boolean due =
        logged
            ? nowNanos - loggedNanos >= WARNING_INTERVAL_NANOS
            : nowNanos - outageStartNanos >= FIRST_WARNING_NANOS;
    if (!due) {
      return "";
    }
    logged = true;
    loggedNanos = nowNanos;
    return location + " has been unavailable for " + outageSeconds(nowNanos) + " s: " + lastError;
  }

  private long outageSeconds(long nowNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(nowNanos - outageStartNanos);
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
