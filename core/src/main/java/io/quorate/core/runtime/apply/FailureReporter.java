// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.FailureListener;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.port.EffectHost;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.UserFailureLog;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs and counts the application's failures that do not halt the replica. */
public final class FailureReporter implements FailureListener {
  private static final Logger LOG = ReplicaLogger.of(FailureReporter.class);
  private static final int UNHANDLED_TYPES_MAX = 64;

  private final UserFailureLog failureLog = new UserFailureLog(LOG);
  private final Set<String> unhandledTypes = new TreeSet<>();
  private final ConsensusMetrics metrics;
  private final EffectHost handlers;

  public FailureReporter(ConsensusMetrics metrics, EffectHost handlers) {
    this.metrics = metrics;
    this.handlers = handlers;
  }

  @Override
  public void onFailure(String message, @Nullable Throwable cause) {
    failureLog.warn(message, cause);
  }

  @Override
  public void onBackgroundFailure(String message, @Nullable Throwable cause) {
    metrics.backgroundCommandsFailed().increment();
    // The operator needs every timer name and effect id, so suppress only repeated stack traces.
    if (!failureLog.warn(message, cause)) {
      LOG.warn(message);
    }
  }

  /** Warns once for each type of pending effect without a handler. Confined to the apply loop. */
  public void checkHandlers(Outbox outbox) {
    for (String type : outbox.effects().types()) {
      if (unhandledTypes.size() == UNHANDLED_TYPES_MAX) {
        return;
      }
      if (!handlers.types().containsKey(type) && unhandledTypes.add(type)) {
        LOG.warn(
            "effects of type {} have no handler on this replica, so they wait while it is the"
                + " leader. Register the handler on every replica",
            type);
      }
    }
  }
}
