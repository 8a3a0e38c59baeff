// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Finds unused loopback ports. They are below the ephemeral range, so that no outgoing connection
 * takes the port of a replica that has not started yet or is restarting.
 */
public final class FreePorts {
  /**
   * The ports returned so far. They are never reused, because a port looks free while its replica
   * is starting or restarting.
   */
  private static final Set<Integer> RETURNED = ConcurrentHashMap.newKeySet();

  private FreePorts() {}

  /** Returns a port that is free at this moment, and that this JVM has not returned before. */
  public static int nextPort() {
    IOException failure =
        new IOException("could not find a port that this JVM has not already allocated");
    for (int attempt = 0; attempt < 100; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      if (!RETURNED.add(port)) {
        continue;
      }
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException e) {
        failure = e;
      }
    }
    throw new UncheckedIOException("cannot find a free loopback port", failure);
  }

  /** Returns distinct free ports in ascending order. */
  public static List<Integer> nextPorts(int count) {
    return Stream.generate(FreePorts::nextPort).limit(count).sorted().toList();
  }

  /** Returns a free address as {@code host:port}. */
  public static String address() {
    return "127.0.0.1:" + nextPort();
  }
}
