// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning once a minute while all requests to a store fail, and again when the store
 * recovers. Thread-safe.
 */
final class OutageLog implements ObjectStore {
  private static final Logger LOG = LoggerFactory.getLogger(OutageLog.class);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ObjectStore store;
  private final String place;
  private boolean troubled;
  private boolean told;
  private long sinceNanos;
  private long toldNanos;

  OutageLog(ObjectStore store, String place) {
    this.store = store;
    this.place = place;
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    store.submit(
        request,
        timeoutNanos,
        result -> {
          try {
            String line = note(result, System.nanoTime());
            if (!line.isEmpty()) {
              LOG.warn(line);
            }
          } finally { // notify the listener even if logging fails
            listener.onDone(result);
          }
        });
  }

  /** Records a result and returns the message to log, or an empty string if none is due. */
  synchronized String note(ObjectResult result, long nowNanos) {
    String trouble =
        switch (result) {
          case ObjectResult.Unclear unclear -> unclear.what();
          case ObjectResult.Refused refused -> refused.what();
          case ObjectResult.Throttled throttled -> "throttled or temporarily unavailable";
          default -> "";
        };
    if (trouble.isEmpty()) {
      boolean over = told;
      troubled = false;
      told = false;
      return over ? place + " is available again after " + seconds(nowNanos) + " s" : "";
    }
    if (!troubled) {
      troubled = true;
      sinceNanos = nowNanos;
    }
    boolean due =
        told ? nowNanos - toldNanos >= PAUSE_NANOS : nowNanos - sinceNanos >= PATIENCE_NANOS;
    if (!due) {
      return "";
    }
    told = true;
    toldNanos = nowNanos;
    return place + " has been unavailable for " + seconds(nowNanos) + " s: " + trouble;
  }

  private long seconds(long nowNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos);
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
