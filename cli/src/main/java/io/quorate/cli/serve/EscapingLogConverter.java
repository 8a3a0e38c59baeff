// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.pattern.CompositeConverter;
import io.quorate.cli.support.FormatUtils;

/** Implements {@code %escape} in logback.xml, because log messages can quote stored text. */
public final class EscapingLogConverter extends CompositeConverter<ILoggingEvent> {
  @Override
  protected String transform(ILoggingEvent event, String text) {
    return FormatUtils.escapeMessage(text);
  }
}
