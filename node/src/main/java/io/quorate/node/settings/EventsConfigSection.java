// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import io.quorate.core.events.EventRetentionConfig;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import java.time.Duration;

/** Reads {@code quorate.events}. */
public final class EventsConfigSection {
  private static final Duration AGE_LIMIT = Duration.ofDays(3650);

  private EventsConfigSection() {}

  public static EventRetentionConfig read(ConfigSection section) {
    EventRetentionConfig defaults = EventRetentionConfig.DEFAULT;
    int count =
        section.number("retention-count", defaults.countMax(), 1, EventRetentionConfig.COUNT_LIMIT);
    DataSize size =
        section.size(
            "retention-size",
            new DataSize(defaults.bytesMax()),
            new DataSize(1),
            new DataSize(EventRetentionConfig.BYTES_LIMIT));
    Duration age = section.duration("retention-time", defaults.ageMax(), Duration.ZERO, AGE_LIMIT);
    return new EventRetentionConfig(
        count, size.bytes(), age, section.flag("durable", defaults.durable()));
  }
}
