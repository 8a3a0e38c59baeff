// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/** Starts each message with its group and replica, because most log formats omit the MDC. */
public final class ReplicaLogger extends LegacyAbstractLogger {
  private final Logger delegate;
  private final Supplier<ReplicaContext> context;

  private ReplicaLogger(Class<?> owner, Supplier<ReplicaContext> context) {
    this.delegate = LoggerFactory.getLogger(owner);
    this.name = delegate.getName();
    this.context = context;
  }

  /** Returns a logger that names the replica for which the calling thread is working, if any. */
  public static Logger of(Class<?> owner) {
    return new ReplicaLogger(owner, ReplicaContext::current);
  }

  /** Returns a logger that names the same replica on every thread. */
  public static Logger of(Class<?> owner, ReplicaContext context) {
    return new ReplicaLogger(owner, () -> context);
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    LoggingEventBuilder event = delegate.atLevel(level).setCause(cause);
    if (event instanceof CallerBoundaryAware located) {
      located.setCallerBoundary(getFullyQualifiedCallerName());
    }
    if (arguments == null) {
      event.log(context.get().logPrefix() + pattern);
    } else {
      event.log(context.get().logPrefix() + pattern, arguments);
    }
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return AbstractLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return delegate.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return delegate.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return delegate.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return delegate.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return delegate.isErrorEnabled();
  }
}
