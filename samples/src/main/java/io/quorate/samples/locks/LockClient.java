// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.samples.json.Json;
import io.quorate.samples.run.Failures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/**
 * A client of the lock service.
 *
 * <pre>{@code
 * try (LockClient.Lease lease = locks.acquire("report", Duration.ofSeconds(10))) {
 *   storage.write(lease.token(), text); // the storage rejects stale tokens
 * }
 * }</pre>
 */
public final class LockClient implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final ReplicatedLog log;
  private volatile boolean closed;

  private LockClient(ReplicatedLog log) {
    this.log = log;
  }

  /** Creates a client. The log manages its session, and replaces it if it expires. */
  public static LockClient open(ReplicatedLog log) {
    return new LockClient(log);
  }

  /**
   * Waits until the lock is free and acquires it.
   *
   * @param time the lease duration; the lease is renewed automatically, and expires after this time
   *     if the process dies
   */
  public Lease acquire(String lock, Duration time) throws InterruptedException {
    while (!closed) {
      // Check whether the lock is free before trying to acquire it, because a read is much cheaper
      // than a replicated command.
      if (holder(lock) == 0) {
        long token = submit(new Command.Acquire(lock, time.toMillis()));
        if (token > 0) {
          return new Lease(lock, token, time);
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
    throw new CompletionException(new Closed("the lock client is closed"));
  }

  private long holder(String lock) {
    byte[] query = lock.getBytes(StandardCharsets.UTF_8);
    return Json.read(log.read(query, ReadConsistency.LINEARIZABLE).join(), Long.class);
  }

  private long submit(Command command) {
    return Json.read(log.submit(Json.write(command)).join().result(), Long.class);
  }

  /** Stops all renewals. Leases remain until they are closed or expire. */
  @Override
  public void close() {
    closed = true;
  }

  /**
   * An acquired lock. The holder can never be sure that it still holds the lock, because the
   * process may pause between a check and its next action. Always pass the token to the protected
   * resource.
   */
  public final class Lease implements AutoCloseable {
    private final String lock;
    private final long token;
    private final Duration time;
    private final Thread renewal;

    private Lease(String lock, long token, Duration time) {
      this.lock = lock;
      this.token = token;
      this.time = time;
      this.renewal = Thread.ofVirtual().start(this::renew);
    }

    /** Returns the fencing token, which is higher than that of every earlier lease. */
    public long token() {
      return token;
    }

    /** Returns true once the lease is no longer renewed, for example because it has expired. */
    public boolean hasEnded() {
      return !renewal.isAlive();
    }

    private void renew() {
      try {
        do {
          Thread.sleep(time.dividedBy(3));
        } while (extend());
      } catch (InterruptedException e) {
        // The lease was closed.
      }
    }

    /**
     * Retries until the group answers, because a timeout does not mean that the lease has ended.
     */
    private boolean extend() throws InterruptedException {
      while (!closed) {
        try {
          return submit(new Command.Renew(lock, token, time.toMillis())) > 0;
        } catch (CompletionException e) {
          if (!Failures.isTemporary(e)) {
            break;
          }
          Thread.sleep(POLL_INTERVAL);
        }
      }
      return false;
    }

    /** Releases the lock. */
    @Override
    public void close() {
      renewal.interrupt();
      var _ = submit(new Command.Release(lock, token));
    }
  }
}
