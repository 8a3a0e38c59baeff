// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.Closed;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.typed.LayoutAware;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A shared log that forwards every call to the log of a node or client. Its users do not own it, so
 * {@link #close} does nothing.
 *
 * @param target supplies the log for each call, or throws {@link Closed} if the log is unavailable
 */
public record NonClosingLog(Supplier<ReplicatedLog> target) implements ReplicatedLog, LayoutAware {
  public static NonClosingLog of(ReplicatedLog owned) {
    return new NonClosingLog(() -> owned);
  }

  @Override
  public ReplicatedLog withLayouts(Layouts layouts) {
    record View(ReplicatedLog log, ReplicatedLog checked) {}
    var latest = new AtomicReference<@Nullable View>();
    return new NonClosingLog(() -> {
      ReplicatedLog log = target.get();
      View view = latest.get();
      if (view == null || !view.log().equals(log)) {
        view = new View(log, LayoutAware.view(log, layouts));
        latest.set(view);
      }
      return view.checked();
    });
  }

  private <T> CompletableFuture<T> forward(Function<ReplicatedLog, CompletableFuture<T>> call) {
    ReplicatedLog log;
    try {
      log = target.get();
    } catch (Closed e) {
      return CompletableFuture.failedFuture(e);
    }
    return call.apply(log);
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    return forward(log -> log.submit(command));
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return forward(log -> log.submit(command, timeout));
  }

  @Override
  public CompletableFuture<Session> openSession() {
    return forward(ReplicatedLog::openSession);
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions options) {
    return forward(log -> log.openSession(options));
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions options, Duration timeout) {
    return forward(log -> log.openSession(options, timeout));
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command) {
    return forward(log -> log.submitIdempotent(command));
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command, Duration timeout) {
    return forward(log -> log.submitIdempotent(command, timeout));
  }

  @Override
  public CompletableFuture<Receipt> submitAs(long epoch, byte[] command) {
    return forward(log -> log.submitAs(epoch, command));
  }

  @Override
  public CompletableFuture<Receipt> repeat(byte[] ticket) {
    try {
      return target.get().repeat(ticket);
    } catch (Closed e) {
      // Report an indeterminate outcome, because the original submission may have been applied.
      return CompletableFuture.failedFuture(
          new Indeterminate("the command may or may not have been applied: " + e.getMessage()));
    }
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency) {
    return forward(log -> log.read(query, consistency));
  }

  @Override
  public CompletableFuture<byte[]> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return forward(log -> log.read(query, consistency, timeout));
  }

  @Override
  public Watch watch(long fromIndex) {
    return target.get().watch(fromIndex);
  }

  @Override
  public Watch watch(long fromIndex, int fromOrdinal) {
    return target.get().watch(fromIndex, fromOrdinal);
  }

  @Override
  public void close() {}
}
