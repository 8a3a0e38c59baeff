// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded replacement for the JDK's {@code CompletableFuture}. Callbacks run in the same
 * order as in the JDK: newest first for the completed stage, and oldest first for its dependent
 * stages.
 */
public class CompletableFuture<T> implements Future<T> {
  /** A callback that runs when a stage completes, and may complete a dependent stage. */
  private interface Reaction {
    /** Runs the callback and returns the stage that it completed, or null if none. */
    @Nullable CompletableFuture<?> run();
  }

  private record Waiting(Reaction reaction, @Nullable Waiting below) {}

  private boolean done;
  private @Nullable T value;
  private @Nullable Throwable failure;
  private @Nullable Waiting top;

  /** Creates an incomplete future. */
  public CompletableFuture() {}

  /** Returns a future that is already completed with the given value. */
  public static <U> CompletableFuture<U> completedFuture(@Nullable U value) {
    CompletableFuture<U> made = new CompletableFuture<>();
    made.settle(value, null);
    return made;
  }

  /** Returns a future that has already failed with the given exception. */
  public static <U> CompletableFuture<U> failedFuture(Throwable failure) {
    CompletableFuture<U> made = new CompletableFuture<>();
    made.settle(null, failure);
    return made;
  }

  private boolean settle(@Nullable T result, @Nullable Throwable cause) {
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
    boolean first = settle(result, null);
    react();
    return first;
  }

  /** Completes this future exceptionally, unless it is already complete. */
  public boolean completeExceptionally(Throwable cause) {
    boolean first = settle(null, cause);
    react();
    return first;
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return completeExceptionally(new CancellationException()) || isCancelled();
  }

  private void push(Reaction reaction) {
    top = new Waiting(reaction, top);
  }

  private @Nullable Reaction pop() {
    Waiting first = top;
    if (first == null) {
      return null;
    }
    top = first.below();
    return first.reaction();
  }

  private void react() {
    CompletableFuture<?> from = this;
    while (true) {
      Reaction next = from.pop();
      if (next == null) {
        if (from == this) {
          return;
        }
        from = this;
      } else if (from != this) {
        push(next); // avoids deep recursion on long chains of stages
      } else {
        CompletableFuture<?> completed = next.run();
        from = completed == null ? this : completed;
      }
    }
  }

  private void when(Reaction reaction) {
    if (done) {
      CompletableFuture<?> completed = reaction.run();
      if (completed != null) {
        completed.react();
      }
    } else {
      push(reaction);
    }
  }

  /** Wraps a failure in a {@link CompletionException}, unless it is one already. */
  private static Throwable passedOn(Throwable cause) {
    return cause instanceof CompletionException ? cause : new CompletionException(cause);
  }

  /** Runs an action on completion, and returns a stage with the same outcome. */
  public CompletableFuture<T> whenComplete(BiConsumer<@Nullable T, @Nullable Throwable> told) {
    CompletableFuture<T> next = new CompletableFuture<>();
    when(() -> {
      Throwable cause = failure;
      try {
        told.accept(value, cause);
      } catch (RuntimeException | Error bug) {
        cause = cause == null ? bug : cause;
      }
      next.settle(cause == null ? value : null, cause == null ? null : passedOn(cause));
      return next;
    });
    return next;
  }

  /** Returns a stage that applies a function to this stage's result or failure. */
  public <U> CompletableFuture<U> handle(
      BiFunction<@Nullable T, @Nullable Throwable, ? extends @Nullable U> made) {
    CompletableFuture<U> next = new CompletableFuture<>();
    when(() -> {
      try {
        next.settle(made.apply(value, failure), null);
      } catch (RuntimeException | Error bug) {
        next.settle(null, passedOn(bug));
      }
      return next;
    });
    return next;
  }

  /** Returns a stage that maps a failure to a fallback value. */
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends @Nullable T> made) {
    return handle((result, cause) -> cause == null ? result : made.apply(cause));
  }

  /** Returns a stage that applies a function to this stage's result. */
  public <U> CompletableFuture<U> thenApply(Function<@Nullable T, ? extends @Nullable U> made) {
    CompletableFuture<U> next = new CompletableFuture<>();
    when(() -> {
      Throwable cause = failure;
      if (cause != null) {
        next.settle(null, passedOn(cause));
        return next;
      }
      try {
        next.settle(made.apply(value), null);
      } catch (RuntimeException | Error bug) {
        next.settle(null, passedOn(bug));
      }
      return next;
    });
    return next;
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
  public <U> CompletableFuture<U> thenCompose(Function<@Nullable T, CompletableFuture<U>> goesOn) {
    CompletableFuture<U> next = new CompletableFuture<>();
    when(() -> {
      Throwable cause = failure;
      if (cause != null) {
        next.settle(null, passedOn(cause));
        return next;
      }
      CompletableFuture<U> other;
      try {
        other = goesOn.apply(value);
      } catch (RuntimeException | Error bug) {
        next.settle(null, passedOn(bug));
        return next;
      }
      Reaction relay =
          () -> {
            Throwable late = other.failure;
            next.settle(other.value, late == null ? null : passedOn(late));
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
    Throwable cause = failure;
    if (cause instanceof CancellationException cancelled) {
      throw cancelled;
    }
    if (cause instanceof CompletionException known) {
      throw known;
    }
    if (cause != null) {
      throw new CompletionException(cause);
    }
    return value;
  }

  /** Returns the result, or the given default if this future is incomplete. */
  public @Nullable T getNow(@Nullable T absent) {
    return done ? join() : absent;
  }
}
