// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.ReadConsistency;
import io.quorate.node.ClientSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The execution settings for the replicas and clients of a comparison.
 *
 * @param layout where the replicas run
 * @param durability the failures that an acknowledged command survives
 * @param reads the read consistency: {@code linearizable}, {@code lease}, {@code bounded:MILLIS} or
 *     {@code local}
 * @param callers how the clients wait for results
 * @param connections the number of separate client instances, or 0 for each contender's default
 * @param applyNanos the time that the built-in state machine takes per command
 * @param otherBuild the directory of another build of Quorate, or an empty string
 */
public record BenchmarkRunConfig(
    Layout layout,
    Durability durability,
    String reads,
    CallerMode callers,
    int connections,
    long applyNanos,
    String otherBuild) {
  private static final String BOUNDED = "bounded:";

  /** The mode that uses in-process replicas, fsync and linearizable reads. */
  public static final BenchmarkRunConfig DEFAULT =
      new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "linearizable");

  /** The assignment of replicas to processes. */
  public enum Layout {
    /** All replicas run in the same process as the load generator. */
    LOCAL,
    /** Each replica runs in its own process. */
    PROCESS
  }

  /** The durability guarantee for acknowledged commands. */
  public enum Durability {
    /** Survives a power failure of all machines. */
    FSYNC,
    /** Survives a crash of all processes, but not a power failure, which loses the page cache. */
    OS
  }

  /** How the clients wait for results. */
  public enum CallerMode {
    /** A callback on the client's default executor sends the next call. */
    CALLBACK,
    /** Each client is a virtual thread that blocks in {@code join()}. */
    BLOCKING,
    /** A callback on {@link ClientSettings#DIRECT} sends the next call. */
    DIRECT
  }

  /** Validates the settings. */
  public BenchmarkRunConfig {
    parse(reads);
    if (applyNanos < 0 || applyNanos > 10_000_000) {
      throw new IllegalArgumentException(
          "--apply-time must be between 0ms and 10ms, was " + applyNanos / 1e6 + "ms");
    }
  }

  /** Creates a configuration that uses {@link CallerMode#CALLBACK}. */
  public BenchmarkRunConfig(Layout layout, Durability durability, String reads) {
    this(layout, durability, reads, CallerMode.CALLBACK, 0, 0, "");
  }

  ClientSettings clientSettings() {
    return callers == CallerMode.DIRECT
        ? ClientSettings.DEFAULT.withCallbacks(ClientSettings.DIRECT)
        : ClientSettings.DEFAULT;
  }

  /** Returns the read consistency for Quorate's backends. */
  ReadConsistency consistency() {
    return parse(reads);
  }

  /** Returns true if a read must reflect every write acknowledged before it started. */
  boolean readsAreLinearizable() {
    return parse(reads) instanceof ReadConsistency.Linearizable
        || parse(reads) instanceof ReadConsistency.Lease;
  }

  private static ReadConsistency parse(String text) {
    return switch (text) {
      case "linearizable" -> ReadConsistency.LINEARIZABLE;
      case "lease" -> ReadConsistency.LEASE;
      case "local" -> ReadConsistency.local(0);
      default -> parseBounded(text);
    };
  }

  private static ReadConsistency parseBounded(String text) {
    if (!text.startsWith(BOUNDED)) {
      throw invalidConsistency(text, null);
    }
    try {
      return ReadConsistency.bounded(
          Duration.ofMillis(Long.parseLong(text.substring(BOUNDED.length()))));
    } catch (IllegalArgumentException e) {
      throw invalidConsistency(text, e);
    }
  }

  private static IllegalArgumentException invalidConsistency(
      String text, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "--consistency must be linearizable, lease, bounded:MILLIS (such as bounded:100) or local,"
            + " was \""
            + text
            + "\"",
        cause);
  }
}
