// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a call, on the one thread there is. Reactions run in the order of the JDK's: of
 * those to one stage the newest first, those to a stage that follows from it oldest first.
 */
public class CompletableFuture<T> implements Future<T> {
  /** Something that waits for a stage; it may complete a stage of its own. */
  private interface Reaction {
    /** Runs, and gives the stage that it completed; null if there is none. */
    @Nullable CompletableFuture<?> run();
  }

  private record Waiting(Reaction reaction, @Nullable Waiting below) {}

  private boolean done;
  private @Nullable T value;
  private @Nullable Throwable failure;
  private @Nullable Waiting top;

  /** One that is not complete. */
  public CompletableFuture() {}

  /** One that has this value. */
  public static <U> CompletableFuture<U> completedFuture(@Nullable U value) {
    CompletableFuture<U> made = new CompletableFuture<>();
    made.settle(value, null);
    return made;
  }

  /** One that failed. */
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

  /** Gives it this value, unless it is complete. */
  public boolean complete(@Nullable T result) {
    boolean first = settle(result, null);
    react();
    return first;
  }

  /** Lets it fail, unless it is complete. */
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
        push(next); // so that no chain of stages makes a chain of calls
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

  /** Failures are passed on wrapped, once. */
  private static Throwable passedOn(Throwable cause) {
    return cause instanceof CompletionException ? cause : new CompletionException(cause);
  }

  /** Tells how it ended; the next stage ends in the same way. */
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

  /** Makes something of how it ended. */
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

  /** Makes a value of its failure. */
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends @Nullable T> made) {
    return handle((result, cause) -> cause == null ? result : made.apply(cause));
  }

  /** Makes something of its value. */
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

  /** Does something with its value. */
  public CompletableFuture<Void> thenAccept(Consumer<@Nullable T> done) {
    return thenApply(result -> {
      done.accept(result);
      return null;
    });
  }

  /** Does something after it. */
  public CompletableFuture<Void> thenRun(Runnable done) {
    return thenAccept(result -> done.run());
  }

  /** Goes on with another one, which is made of its value. */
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

  /** Whether it failed. */
  public boolean isCompletedExceptionally() {
    return failure != null;
  }

  @Override
  public boolean isCancelled() {
    return failure instanceof CancellationException;
  }

  /** Its value. Nobody can wait for it: on one thread it would never come. */
  public @Nullable T join() {
    if (!done) {
      throw new IllegalStateException("waits for what only this thread could do");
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

  /** Its value, or another one if it is not complete. */
  public @Nullable T getNow(@Nullable T absent) {
    return done ? join() : absent;
  }
}
