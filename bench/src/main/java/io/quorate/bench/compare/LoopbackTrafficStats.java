// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * System-wide TCP and UDP loopback traffic since boot. Each value is empty if the operating system
 * does not report it.
 *
 * @param packets packets at the interface, including TCP acknowledgements; they do not map
 *     one-to-one to messages
 * @param bytes bytes including headers
 */
record LoopbackTrafficStats(OptionalLong packets, OptionalLong bytes) {
  /**
   * The columns for received bytes and packets, counted after the interface name. On loopback, the
   * received and sent counts are equal.
   */
  private static final int BYTES = 0;

  private static final int PACKETS = 1;

  static LoopbackTrafficStats now() {
    return of(Path.of("/proc/net/dev"));
  }

  static LoopbackTrafficStats of(Path statistics) {
    try {
      for (String line : Files.readAllLines(statistics)) {
        String[] parts = line.strip().split(":\\s*", 2);
        if (parts.length == 2 && parts[0].equals("lo")) {
          String[] columns = parts[1].split("\\s+");
          return new LoopbackTrafficStats(
              OptionalLong.of(Long.parseLong(columns[PACKETS])),
              OptionalLong.of(Long.parseLong(columns[BYTES])));
        }
      }
    } catch (IOException e) {
      // The statistics file exists only on Linux. Report no counters if it cannot be read.
    }
    return new LoopbackTrafficStats(OptionalLong.empty(), OptionalLong.empty());
  }
}
