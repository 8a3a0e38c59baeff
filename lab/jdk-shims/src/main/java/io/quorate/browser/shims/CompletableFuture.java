// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded replacement for the JDK's {@code CompletableFuture}. Callbacks run in the same
 * order as in the JDK: newest first for the completed stage, and oldest first for its dependent
 * stages.
 */
public class CompletableFuture<T> implements Future<T> {
  /** A callback that runs when a stage completes, and may complete a dependent stage. */
  private interface Completion {
    /** Runs the callback and returns the stage that it completed, or null if none. */
    @Nullable CompletableFuture<?> run();
  }

  private record CompletionNode(Completion completion, @Nullable CompletionNode next) {}

  private boolean done;
  private @Nullable T value;
  private @Nullable Throwable failure;
  private @Nullable CompletionNode top;

  /** Creates an incomplete future. */
  public CompletableFuture() {}

  /** Returns a future that is already completed with the given value. */
  public static <U> CompletableFuture<U> completedFuture(@Nullable U value) {
    CompletableFuture<U> future = new CompletableFuture<>();
    future.tryComplete(value, null);
    return future;
  }

  /** Returns a future that has already failed with the given exception. */
  public static <U> CompletableFuture<U> failedFuture(Throwable failure) {
    CompletableFuture<U> future = new CompletableFuture<>();
    future.tryComplete(null, failure);
    return future;
  }

  private boolean tryComplete(@Nullable T result, @Nullable Throwable cause) {
    if (done) {
      return false;
    }
    done = true;
    value = result;
    failure = cause;
    return true;
  }

  /** Completes this future with a result, unless it is already complete. */
  public boolean complete(@Nullable T result) {
    boolean first = tryComplete(result, null);
    runCompletions();
    return first;
  }

  /** Completes this future exceptionally, unless it is already complete. */
  public boolean completeExceptionally(Throwable cause) {
    boolean first = tryComplete(null, cause);
    runCompletions();
    return first;
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return completeExceptionally(new CancellationException()) || isCancelled();
  }

  private void push(Completion completion) {
    top = new CompletionNode(completion, top);
  }

  private @Nullable Completion pop() {
    CompletionNode first = top;
    if (first == null) {
      return null;
    }
    top = first.next();
    return first.completion();
  }

  private void runCompletions() {
    CompletableFuture<?> from = this;
    while (true) {
      Completion next = from.pop();
      if (next == null) {
        if (from == this) {
          return;
        }
        from = this;
      } else if (from != this) {
        push(next); // Defer the callback to avoid deep recursion on long chains of stages.
      } else {
        CompletableFuture<?> completed = next.run();
        from = completed == null ? this : completed;
      }
    }
  }

  private void addCompletion(Completion completion) {
    if (done) {
      CompletableFuture<?> completed = completion.run();
      if (completed != null) {
        completed.runCompletions();
      }
    } else {
      push(completion);
    }
  }

  /** Wraps a failure in a {@link CompletionException}, unless it is one already. */
  private static CompletionException wrap(Throwable cause) {
    return cause instanceof CompletionException known ? known : new CompletionException(cause);
  }

  /** Returns a stage that completes with the supplier's result when this one is complete. */
  private <U> CompletableFuture<U> then(Supplier<? extends @Nullable U> result) {
    CompletableFuture<U> next = new CompletableFuture<>();
    addCompletion(() -> {
      try {
        next.tryComplete(result.get(), null);
      } catch (RuntimeException | Error bug) {
        next.tryComplete(null, wrap(bug));
      }
      return next;
    });
    return next;
  }

  /** Returns the result of this complete stage, or throws its wrapped failure. */
  private @Nullable T result() {
    if (failure != null) {
      throw wrap(failure);
    }
    return value;
  }

  /** Runs an action on completion, and returns a stage with the same outcome. */
  public CompletableFuture<T> whenComplete(BiConsumer<@Nullable T, @Nullable Throwable> action) {
    return then(() -> {
      try {
        action.accept(value, failure);
      } catch (RuntimeException | Error bug) {
        throw wrap(failure == null ? bug : failure);
      }
      return result();
    });
  }

  /** Returns a stage that applies a function to this stage's result or failure. */
  public <U> CompletableFuture<U> handle(
      BiFunction<@Nullable T, @Nullable Throwable, ? extends @Nullable U> function) {
    return then(() -> function.apply(value, failure));
  }

  /** Returns a stage that maps a failure to a fallback value. */
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends @Nullable T> function) {
    return handle((result, cause) -> cause == null ? result : function.apply(cause));
  }

  /** Returns a stage that applies a function to this stage's result. */
  public <U> CompletableFuture<U> thenApply(Function<@Nullable T, ? extends @Nullable U> function) {
    return then(() -> function.apply(result()));
  }

  /** Returns a stage that passes this stage's result to an action. */
  public CompletableFuture<Void> thenAccept(Consumer<@Nullable T> done) {
    return thenApply(result -> {
      done.accept(result);
      return null;
    });
  }

  /** Returns a stage that runs an action after this stage succeeds. */
  public CompletableFuture<Void> thenRun(Runnable done) {
    return thenAccept(result -> done.run());
  }

  /** Returns a stage that completes with the future that the given function returns. */
  public <U> CompletableFuture<U> thenCompose(
      Function<@Nullable T, CompletableFuture<U>> function) {
    CompletableFuture<U> next = new CompletableFuture<>();
    addCompletion(() -> {
      CompletableFuture<U> other;
      try {
        other = function.apply(result());
      } catch (RuntimeException | Error bug) {
        next.tryComplete(null, wrap(bug));
        return next;
      }
      Completion relay =
          () -> {
            Throwable late = other.failure;
            next.tryComplete(other.value, late == null ? null : wrap(late));
            return next;
          };
      if (other.done) {
        return relay.run();
      }
      other.push(relay);
      return null;
    });
    return next;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  /** Returns true if this future completed exceptionally. */
  public boolean isCompletedExceptionally() {
    return failure != null;
  }

  @Override
  public boolean isCancelled() {
    return failure instanceof CancellationException;
  }

  /** Returns the result. Throws if the future is incomplete, because blocking would deadlock. */
  public @Nullable T join() {
    if (!done) {
      throw new IllegalStateException(
          "cannot wait for an incomplete future: the browser runtime is single-threaded");
    }
    if (failure instanceof CancellationException cancelled) {
      throw cancelled;
    }
    return result();
  }

  /** Returns the result, or the given default if this future is incomplete. */
  public @Nullable T getNow(@Nullable T absent) {
    return done ? join() : absent;
  }
}
