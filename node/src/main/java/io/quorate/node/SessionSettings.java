// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.ConfigSection;
import java.time.Duration;

/**
 * Limits on client sessions. They may differ between replicas; the leader's values apply.
 *
 * @param max the maximum number of open sessions in the group
 * @param expireAfter the default idle time after which a session expires, fixed by the leader when
 *     the session opens
 */
public record SessionSettings(int max, Duration expireAfter) {
  /** Reads the settings. Their bounds limit the size of the session table and its snapshot. */
  static SessionSettings read(ConfigSection section) {
    return new SessionSettings(
        section.number("max", 100_000, 1, 10_000_000),
        section.duration(
            "expire-after", Duration.ofHours(1), Duration.ofSeconds(1), Duration.ofDays(30)));
  }
}
