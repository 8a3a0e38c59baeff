// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.ReadConsistency;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a comparison other than the load.
 *
 * @param layout where the replicas run
 * @param durability the failures that an acknowledged command survives
 * @param reads the read consistency: {@code linearizable}, {@code lease}, {@code bounded:MILLIS} or
 *     {@code local}
 */
public record Conditions(Layout layout, Durability durability, String reads) {
  private static final String BOUNDED = "bounded:";

  /** In-process replicas, fsync and linearizable reads. */
  public static final Conditions DEFAULT =
      new Conditions(Layout.LOCAL, Durability.FSYNC, "linearizable");

  /** Where the replicas run. */
  public enum Layout {
    /** In the same process as the load generator. */
    LOCAL,
    /** One process per replica. */
    PROCESS
  }

  /** The failures that an acknowledged command survives. */
  public enum Durability {
    /** Survives a power failure of all machines. */
    FSYNC,
    /** Survives a crash of all processes, but not a power failure, which loses the page cache. */
    OS
  }

  /** Validates the read consistency. */
  public Conditions {
    parse(reads);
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
      default -> bounded(text);
    };
  }

  private static ReadConsistency bounded(String text) {
    if (!text.startsWith(BOUNDED)) {
      throw refusal(text, null);
    }
    try {
      return ReadConsistency.bounded(
          Duration.ofMillis(Long.parseLong(text.substring(BOUNDED.length()))));
    } catch (IllegalArgumentException e) {
      throw refusal(text, e);
    }
  }

  private static IllegalArgumentException refusal(String text, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "--consistency must be linearizable, lease, bounded:MILLIS (such as bounded:100) or local,"
            + " was \""
            + text
            + "\"",
        cause);
  }
}
