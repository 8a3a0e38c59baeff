// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds unused local ports. Ephemeral ports are avoided, because the operating system could assign
 * one to an outgoing connection before the replica binds it.
 */
public final class FreePorts {
  private static final int LOWEST = 10_000;
  // Ephemeral ports start at 32,768 on Linux and at 49,152 elsewhere.
  private static final int HIGHEST = 31_999;

  private FreePorts() {}

  /**
   * Returns {@code count} distinct ports that are currently free for both TCP and UDP.
   *
   * @throws IllegalStateException if too few are free
   */
  public static List<Integer> find(int count) {
    // Start at a random port to avoid collisions with concurrent callers.
    return findFrom(ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST + 1), count);
  }

  /** Searches for free ports from {@code first}, wrapping around at the end of the range. */
  static List<Integer> findFrom(int first, int count) {
    int all = HIGHEST - LOWEST + 1;
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < all && count <= all && ports.size() < count; i++) {
      int port = LOWEST + (first - LOWEST + i) % all;
      if (isFree(port)) {
        ports.add(port);
      }
    }
    if (ports.size() < count) {
      throw new IllegalStateException(
          "fewer than %s ports are free between %s and %s".formatted(count, LOWEST, HIGHEST));
    }
    return ports;
  }

  private static boolean isFree(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    // UDP first: samples and tests reserve a port that way, and a TCP probe could fail their bind.
    try (DatagramSocket udp = new DatagramSocket(port, loopback);
        ServerSocket tcp = new ServerSocket(port, 1, loopback)) {
      return tcp.isBound() && udp.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
