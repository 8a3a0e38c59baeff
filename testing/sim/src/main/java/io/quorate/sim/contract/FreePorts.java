// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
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
   * A UDP socket for each port returned so far. A TCP port looks free while its replica is starting
   * or restarting, so the UDP port with the same number serves as a lock that other JVMs can see.
   * The sockets stay open until this JVM exits.
   */
  private static final Set<DatagramSocket> RESERVATIONS = ConcurrentHashMap.newKeySet();

  private FreePorts() {}

  /** Returns a port that is free at this moment, and that no running test JVM has reserved. */
  public static int nextPort() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    IOException failure = new IOException("no port was tried");
    for (int attempt = 0; attempt < 100; attempt++) {
      // The groups that releases have stored need ports below 10,000 and above 25,000.
      int port = ThreadLocalRandom.current().nextInt(13_000, 25_000);
      try {
        // Reserve the port first, because the TCP probe could make its owner fail to bind.
        RESERVATIONS.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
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
