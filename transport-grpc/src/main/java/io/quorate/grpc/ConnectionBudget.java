// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.node.files.FileDescriptors;
import java.lang.management.ManagementFactory;

/** Derives the number of inbound connections that the process can afford. */
final class ConnectionBudget {
  private static final long RESERVE_MIN = 128;

  private ConnectionBudget() {}

  /**
   * Returns the limit, which leaves a reserve of descriptors for storage, outbound connections and
   * the application. The time that this takes grows with the number of open files.
   *
   * @param connections the number of inbound connections that are open now
   */
  static int measure(int connections) {
    try {
      if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
          && unix.getMaxFileDescriptorCount() > 0) {
        long available =
            unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount() + connections;
        return Math.clamp(available - Math.max(RESERVE_MIN, available / 4), 0, Integer.MAX_VALUE);
      }
    } catch (InternalError e) {
      // Counting needs a descriptor itself, and /proc.
      return FileDescriptors.hasSpare() ? Integer.MAX_VALUE : 0;
    } catch (LinkageError ignored) {
      // This runtime lacks the module jdk.management.
    }
    return Integer.MAX_VALUE;
  }
}
