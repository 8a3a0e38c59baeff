// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.events.EventRetentionConfig;
import java.time.Duration;
import java.util.List;

/**
 * The settings of {@code quorate.state-machine} and {@code quorate.events}.
 *
 * @param autoUpgrade whether the leader activates a version as soon as all voters support it
 * @param verifyResults whether results are compared with peers and with the previous run
 * @param applyTimeout how long one command or query may run before the replica is unhealthy
 * @param skipped the commands that fail without reaching the state machine
 * @param events which published events the replica retains
 */
public record ApplyOptions(
    boolean autoUpgrade,
    boolean verifyResults,
    Duration applyTimeout,
    List<CommandId> skipped,
    EventRetentionConfig events) {
  /**
   * The default options: automatic upgrades and result verification are enabled, the apply timeout
   * is 30 s, and no commands are skipped.
   */
  public static final ApplyOptions DEFAULT =
      new ApplyOptions(true, true, Duration.ofSeconds(30), List.of());

  /** The default time for hashing the state, which fits into the 30 s that Kubernetes allows. */
  public static final Duration SHUTDOWN_HASH_TIMEOUT = Duration.ofSeconds(15);

  /** Makes an immutable copy of the list. */
  public ApplyOptions {
    skipped = List.copyOf(skipped);
  }

  /** Creates options with the default event retention. */
  public ApplyOptions(
      boolean autoUpgrade, boolean verifyResults, Duration applyTimeout, List<CommandId> skipped) {
    this(autoUpgrade, verifyResults, applyTimeout, skipped, EventRetentionConfig.DEFAULT);
  }

  /** Returns a copy with the given event retention. */
  public ApplyOptions withEvents(EventRetentionConfig retention) {
    return new ApplyOptions(autoUpgrade, verifyResults, applyTimeout, skipped, retention);
  }
}
