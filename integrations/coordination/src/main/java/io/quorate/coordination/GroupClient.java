// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.api.watch.Watch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log, threads and open resources that the objects of one {@link Coordination} share. */
final class GroupClient {
  static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

  /** Something that ends with the client. */
  interface Resource {
    /** Begins to end the resource, without blocking. */
    void stop();

    /** Returns a future that completes when the resource has ended, or waiting is pointless. */
    default CompletableFuture<?> stopped() {
      return CompletableFuture.allOf();
    }
  }

  private final TypedLog<Command, Result, Query> log;
  private final ClientRuntime runtime;
  private final Supplier<UUID> ids;
  private final LocalLocks locks = new LocalLocks(this);
  private final EntryRenewer renewer;
  private final Set<Resource> resources = new LinkedHashSet<>();
  private CompletableFuture<Void> warnings = CompletableFuture.allOf();
  private boolean closing;
  private volatile boolean closed;

  GroupClient(ReplicatedLog log, ClientRuntime runtime, Supplier<UUID> ids) {
    this.runtime = runtime;
    this.ids = ids;
    this.log =
        TypedLog.of(
            log, Command.CODEC, CoordinationStateMachine.RESULTS, CoordinationStateMachine.QUERIES);
    renewer = new EntryRenewer(this, ids.get());
  }

  TypedLog<Command, Result, Query> log() {
    return log;
  }

  ClientRuntime runtime() {
    return runtime;
  }

  LocalLocks locks() {
    return locks;
  }

  EntryRenewer renewer() {
    return renewer;
  }

  UUID newId() {
    return ids.get();
  }

  long submit(Command command) {
    checkCallable();
    return resultOf(log.submit(command));
  }

  long resultOf(CompletableFuture<TypedReceipt<Result>> response) {
    try {
      return await(response).result().number();
    } catch (InterruptedException e) {
      response.cancel(false);
      Thread.currentThread().interrupt();
      throw new Indeterminate("the thread was interrupted, and the write may still be applied");
    }
  }

  Optional<Value> get(Table table, String key) {
    return Optional.ofNullable(read(table, Optional.of(key)).entries().get(key));
  }

  Result read(Table table, Optional<String> key) {
    return read(new Query(table, key));
  }

  Result read(Query query) {
    checkCallable();
    var response = log.read(query, ReadConsistency.LINEARIZABLE);
    try {
      return await(response);
    } catch (InterruptedException e) {
      response.cancel(false);
      Thread.currentThread().interrupt();
      throw interruptedError();
    }
  }

  void checkCallable() {
    if (closed) {
      throw closedError();
    }
    if (Thread.currentThread().isInterrupted()) {
      throw interruptedError();
    }
  }

  Watch watchAfter(long index) {
    return log.log().watch(index + 1);
  }

  synchronized void register(Resource resource) {
    if (closing) {
      throw closedError();
    }
    resources.add(resource);
  }

  synchronized void unregister(Resource resource) {
    resources.remove(resource);
  }

  /** Stops and returns all resources, or returns empty if that has been done before. */
  Optional<List<Resource>> stop() {
    List<Resource> open;
    synchronized (this) {
      if (closing) {
        return Optional.empty();
      }
      closing = true;
      open = List.copyOf(resources);
    }
    open.forEach(Resource::stop);
    return Optional.of(open);
  }

  void close() {
    stop()
        .ifPresent(open -> {
          // All timeouts start together, because each resource may wait for an unavailable group.
          open.stream().map(Resource::stopped).toList().forEach(CompletableFuture::join);
          closed = true;
        });
  }

  boolean isClosed() {
    return closed;
  }

  /** Logs on another thread, because a blocked appender must not delay renewals. */
  synchronized void warn(String subject, String problem) {
    String line = printable(subject + ": " + problem);
    warnings = warnings.thenCompose(_ -> runtime.start("logging", () -> LOG.warn("{}", line)));
  }

  /** Keeps the names that users choose from forging log lines. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }

  static Closed closedError() {
    return new Closed("the coordination client is closed");
  }

  /** Callers do not retry after this type, so they do not spin while the flag is set. */
  private static Closed interruptedError() {
    return new Closed("the call has ended, because its thread was interrupted");
  }

  static void runLogged(String what, Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("{} failed", what, e);
    }
  }

  /** Returns true if the same call may succeed later. */
  static boolean isTemporary(RuntimeException failure) {
    return switch (failure) {
      case ReadRefused refused -> refused.reason() == ReadRefused.Reason.UNAVAILABLE;
      case Closed e -> false;
      case CommandFailed e -> false;
      case CommandTooLarge e -> false;
      case ResultDropped e -> false; // Results are tiny, so the group runs another state machine.
      default -> failure instanceof ConsensusException;
    };
  }

  static RuntimeException unchecked(@Nullable Throwable failure) {
    return failure instanceof RuntimeException cause ? cause : new IllegalStateException(failure);
  }

  static <T> T await(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }
}
