// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.events.EventRetention;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import java.time.Duration;

/** Reads {@code quorate.events}. */
final class EventsConfigSection {
  private static final Duration AGE_LIMIT = Duration.ofDays(3650);

  private EventsConfigSection() {}

  static EventRetention read(ConfigSection section) {
    EventRetention defaults = EventRetention.DEFAULT;
    int count =
        section.number("retention-count", defaults.countMax(), 1, EventRetention.COUNT_LIMIT);
    DataSize size =
        section.size(
            "retention-size",
            new DataSize(defaults.bytesMax()),
            new DataSize(1),
            new DataSize(EventRetention.BYTES_LIMIT));
    Duration age = section.duration("retention-time", defaults.ageMax(), Duration.ZERO, AGE_LIMIT);
    return new EventRetention(
        count, size.bytes(), age, section.flag("durable", defaults.durable()));
  }
}
