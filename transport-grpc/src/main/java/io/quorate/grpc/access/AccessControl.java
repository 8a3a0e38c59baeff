// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Holds a replica's current access rules. If reloaded settings are invalid, the previous rules stay
 * in effect and one warning is logged. This class is thread-safe.
 */
public final class AccessControl {

  private final Logger log = ReplicaLogger.of(AccessControl.class, ReplicaContext.current());
  private final Supplier<AccessRules> source;
  private final boolean canChange;
  private volatile AccessRules rules;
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
    this.rules = source.get();
  }

  /** Returns an instance that allows every operation to every caller. */
  public static AccessControl allowAll() {
    return new AccessControl(() -> AccessRules.OPEN, false);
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

  /** Reloads the rules. May read a file. */
  public void reload() {
    try {
      AccessRules newest = source.get();
      lastError = "";
      if (!newest.equals(rules)) {
        rules = newest;
        version.getAndIncrement();
        log.info("reloaded quorate.access; the new rules are in effect");
      }
    } catch (RuntimeException e) {
      String text = String.valueOf(e.getMessage());
      if (!text.equals(lastError)) {
        lastError = text;
        log.warn("cannot reload quorate.access; keeping the previous rules: {}", text);
      }
    }
  }
}
