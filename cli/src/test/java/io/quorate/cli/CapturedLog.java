// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Diverts a logger from the console until it is closed. The test must run in isolation. */
public final class CapturedLog implements AutoCloseable {
  private final Logger logger;
  private final Level level;
  private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          events.add(event);
        }
      };

  public CapturedLog(String name, Level threshold) {
    logger = (Logger) LoggerFactory.getLogger(name);
    level = logger.getLevel();
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(threshold);
    logger.setAdditive(false);
  }

  public List<ILoggingEvent> events() {
    return events;
  }

  public List<String> lines() {
    return events.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Override
  public void close() {
    logger.setAdditive(true);
    logger.setLevel(level);
    logger.detachAppender(appender);
  }
}
