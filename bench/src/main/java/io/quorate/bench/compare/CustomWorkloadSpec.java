// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.UserClasses;
import io.quorate.bench.UserMachines;
import io.quorate.node.QuorateConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A user's state machine and request generators. A generator implements {@code
 * Function<RandomGenerator, byte[]>}, so it needs no dependency on this module.
 *
 * @param queriesClass the query generator, or an empty string if there are no reads
 * @param setupClass the commands that create the initial state, or an empty string
 * @param jars the class path of these classes
 */
public record CustomWorkloadSpec(
    String machineClass,
    String commandsClass,
    String queriesClass,
    String setupClass,
    String jars) {
  private static final int SIZE_SAMPLES = 100;
  private static final int SETUP_IN_FLIGHT_MAX = 1024;
  private static final int SETUP_BYTES_IN_FLIGHT_MAX = 4 << 20;

  /**
   * Checks that all classes can be loaded.
   *
   * @throws IllegalArgumentException if a class is missing or has the wrong type
   */
  public CustomWorkloadSpec {
    var _ = UserMachines.load(machineClass, jars);
    var _ = UserClasses.factory("--commands", commandsClass, Function.class, jars);
    if (!setupClass.isEmpty()) {
      var _ = UserClasses.factory("--setup", setupClass, Iterable.class, jars);
    }
    if (!queriesClass.isEmpty()) {
      var _ = UserClasses.factory("--queries", queriesClass, Function.class, jars);
    }
  }

  /** Returns the mean size of a sample of commands, limited to the range of {@code --payload}. */
  public int meanCommandBytes() {
    long bytes =
        Stream.generate(commands(new SplittableRandom(0)))
            .limit(SIZE_SAMPLES)
            .mapToLong(command -> command.length)
            .sum();
    return Math.clamp(
        bytes / SIZE_SAMPLES,
        BenchmarkStateMachine.COMMAND_BYTES,
        CompareOptions.PAYLOAD_BYTES_MAX);
  }

  /** Applies the setup commands in order, and fails if one of them does. */
  void setUp(LoadClient target) {
    if (setupClass.isEmpty()) {
      return;
    }
    Iterable<?> commands = create("--setup", setupClass, Iterable.class);
    List<CompletableFuture<?>> sent = new ArrayList<>();
    long bytes = 0;
    try {
      for (Object element : commands) {
        if (!(element instanceof byte[] command)) {
          throw new IllegalArgumentException("it must implement Iterable<byte[]>, without nulls");
        }
        sent.add(target.writeInOrder(command));
        bytes += command.length;
        if (sent.size() == SETUP_IN_FLIGHT_MAX || bytes >= SETUP_BYTES_IN_FLIGHT_MAX) {
          sent.forEach(CompletableFuture::join);
          sent.clear();
          bytes = 0;
        }
      }
      sent.forEach(CompletableFuture::join);
    } catch (RuntimeException | LinkageError e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      throw new RunFailedException("--setup: " + setupClass + " failed: " + cause, e);
    }
  }

  UserMachines.Instance newMachine(QuorateConfig replica) {
    return orFailRun(() -> UserMachines.load(machineClass, jars).create(replica));
  }

  Supplier<byte[]> commands(RandomGenerator random) {
    return generator("--commands", commandsClass, random);
  }

  Supplier<byte[]> queries(RandomGenerator random) {
    return generator("--queries", queriesClass, random);
  }

  private Supplier<byte[]> generator(String option, String name, RandomGenerator random) {
    @SuppressWarnings("unchecked") // A generator of the wrong type fails on its first call.
    Function<RandomGenerator, byte[]> generator = create(option, name, Function.class);
    return () -> {
      try {
        return Objects.requireNonNull(
            generator.apply(random), "the command or query generator returned null");
      } catch (RuntimeException | LinkageError e) {
        throw new RunFailedException(option + ": " + name + " failed: " + e, e);
      }
    };
  }

  private <T> T create(String option, String name, Class<T> type) {
    return orFailRun(() -> UserClasses.factory(option, name, type, jars).get());
  }

  private static <T> T orFailRun(Supplier<T> creation) {
    try {
      return creation.get();
    } catch (IllegalArgumentException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    }
  }
}
