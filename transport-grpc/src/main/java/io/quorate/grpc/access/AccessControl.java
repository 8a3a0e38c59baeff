// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Holds a replica's current access rules. An edit with errors grants nothing, but still revokes. If
 * the settings cannot be parsed at all, the rules stay as they are, because denying everything
 * would turn any typo in the file into an outage. This class is thread-safe.
 */
public final class AccessControl {

  private final Logger log = ReplicaLogger.of(AccessControl.class, ReplicaContext.current());
  private final Supplier<AccessRules> source;
  private final boolean canChange;
  private volatile AccessRules rules;
  private volatile AccessRules lastValid;
  private final AtomicInteger version = new AtomicInteger();
  private volatile String lastError = "";

  /**
   * Loads the initial rules.
   *
   * @param source reads the settings on each call, and throws if they are invalid
   */
  public AccessControl(Supplier<AccessRules> source) {
    this(source, true);
  }

  private AccessControl(Supplier<AccessRules> source, boolean canChange) {
    this.source = source;
    this.canChange = canChange;
    try {
      this.rules = source.get();
    } catch (InvalidRulesException e) {
      throw e.problems();
    }
    this.lastValid = rules;
  }

  /** Returns an instance whose rules never change. */
  public static AccessControl of(AccessRules rules) {
    return new AccessControl(() -> rules, false);
  }

  /** Returns true if {@link #reload} can change the rules. */
  public boolean canChange() {
    return canChange;
  }

  /** Returns the current rules. */
  public AccessRules rules() {
    return rules;
  }

  /** Returns a counter that is incremented whenever the rules change. */
  int version() {
    return version.get();
  }

  /** Returns a warning for the replica's status while the configured rules are not in effect. */
  public Optional<String> warning() {
    return lastError.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the access rules may be outdated, because the configuration cannot be reloaded");
  }

  /** Reloads the rules. May read a file. */
  public void reload() {
    try {
      lastValid = source.get();
      lastError = "";
      if (replace(lastValid)) {
        log.info("reloaded quorate.access; the new rules are in effect");
      }
    } catch (InvalidRulesException e) {
      var _ = replace(lastValid.intersect(e.readable()));
      warnOnce("applying only what it revokes", e);
    } catch (RuntimeException e) {
      warnOnce("keeping the previous rules", e);
    }
  }

  private boolean replace(AccessRules newest) {
    boolean changed = !newest.equals(rules);
    if (changed) {
      rules = newest;
      version.getAndIncrement();
    }
    return changed;
  }

  private void warnOnce(String consequence, RuntimeException error) {
    String text = String.valueOf(error.getMessage());
    if (!text.equals(lastError)) {
      lastError = text;
      log.warn("cannot reload quorate.access; {}: {}", consequence, text);
    }
  }
}
