// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.samples.kv.KvResult.Changes;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.samples.kv.KvResult.Page;
import io.quorate.samples.kv.KvResult.Swap;
import io.quorate.samples.kv.KvResult.Written;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of the key-value store. Writes go through a session, so each takes effect once despite
 * retries.
 *
 * <p>This class is thread-safe. Futures fail with a {@link
 * io.quorate.api.error.ConsensusException}, or with {@link KvRefused} if the store rejects the
 * request. Methods throw {@link IllegalArgumentException} if a string has an unpaired surrogate.
 */
public final class KvClient implements AutoCloseable {
  private final ReplicatedLog log;
  private final @Nullable Session session;

  private KvClient(ReplicatedLog log, @Nullable Session session) {
    this.log = log;
    this.session = session;
  }

  /** Creates a client for an existing session. Closing it closes the session, but not the log. */
  public static KvClient of(ReplicatedLog log, Session session) {
    return new KvClient(log, session);
  }

  /** Creates a read-only client, which needs no session. */
  public static KvClient reading(ReplicatedLog log) {
    return new KvClient(log, null);
  }

  /** Creates a client with a new session. */
  public static CompletableFuture<KvClient> open(ReplicatedLog log) {
    return log.openSession().thenApply(session -> new KvClient(log, session));
  }

  /** Sets a key. */
  public CompletableFuture<Written> put(String key, String value) {
    return submit(new KvCommand.Put(key, value), Written.class);
  }

  /** Removes a key. */
  public CompletableFuture<Written> delete(String key) {
    return submit(new KvCommand.Delete(key), Written.class);
  }

  /**
   * Sets a key if it has the expected value. An empty {@code expected} requires the key to be
   * absent.
   */
  public CompletableFuture<Swap> compareAndSet(
      String key, Optional<String> expected, String value) {
    return submit(new KvCommand.CompareAndSet(key, expected, value), Swap.class);
  }

  /**
   * Adds {@code delta} to the integer value of a key and returns the new value. A missing key is
   * treated as 0.
   */
  public CompletableFuture<Long> increment(String key, long delta) {
    return submit(new KvCommand.Increment(key, delta), KvResult.Sum.class)
        .thenApply(KvResult.Sum::value);
  }

  /** Writes one line of a bulk load. See {@link KvCommand.LoadLine}. */
  public CompletableFuture<KvResult.Loaded> loadLine(KvCommand.LoadLine line) {
    // Unlike submit, submitAll waits for as long as the load makes progress.
    return session()
        .submitAll(List.of(KvCommand.encode(line)))
        .getFirst()
        .thenApply(receipt -> cast(KvResult.decode(receipt.result()), KvResult.Loaded.class));
  }

  /** Ends a bulk load and discards its progress record. */
  public CompletableFuture<KvResult.Loaded> endLoad(String load) {
    return submit(new KvCommand.EndLoad(load), KvResult.Loaded.class);
  }

  /** Returns the number of lines of a bulk load that have been applied. */
  public CompletableFuture<Long> loadedLines(String load) {
    return ask(
            new KvQuery.LoadProgress(load), ReadConsistency.LINEARIZABLE, KvResult.Progress.class)
        .thenApply(KvResult.Progress::lines);
  }

  /** Reads a key. */
  public CompletableFuture<Optional<Item>> get(String key, ReadConsistency consistency) {
    return ask(new KvQuery.Get(key), consistency, KvResult.Found.class)
        .thenApply(KvResult.Found::item);
  }

  /**
   * Reads a page of keys in ascending order. To read the next page, pass the last returned key as
   * {@code after}. An empty {@code after} starts at the first key. A page therefore ends with the
   * empty key only if no key follows, and a limit of 1 can return two keys.
   */
  public CompletableFuture<Page> scan(
      String prefix, String after, int limit, ReadConsistency consistency) {
    return ask(new KvQuery.Scan(prefix, after, limit), consistency, Page.class);
  }

  /**
   * Reads the changes after a revision. For the next page, pass {@link Changes#upTo} as {@code
   * since}.
   */
  public CompletableFuture<Changes> changes(
      String prefix, long since, int limit, ReadConsistency consistency) {
    return ask(new KvQuery.ChangesSince(prefix, since, limit), consistency, Changes.class);
  }

  /** Closes the session. The underlying log remains open. */
  @Override
  public void close() {
    if (session != null) {
      session.close();
    }
  }

  private Session session() {
    Session own = session;
    if (own == null) {
      throw new IllegalStateException("this client is read-only. Use KvClient.open to write");
    }
    return own;
  }

  private <R extends KvResult> CompletableFuture<R> submit(KvCommand command, Class<R> type) {
    return session()
        .submit(KvCommand.encode(command))
        .thenApply(receipt -> cast(KvResult.decode(receipt.result()), type));
  }

  private <R extends KvResult> CompletableFuture<R> ask(
      KvQuery query, ReadConsistency consistency, Class<R> type) {
    return log.read(KvQuery.encode(query), consistency)
        .thenApply(bytes -> cast(KvResult.decode(bytes), type));
  }

  private static <R extends KvResult> R cast(KvResult result, Class<R> type) {
    if (result instanceof KvResult.Refused refused) {
      throw new KvRefused(refused.why());
    }
    return type.cast(result);
  }
}
