// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.rehearsal;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollTcpInfo;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * Before gRPC tells that a TCP connection has ended, it reads the kernel's counters of it by
 * reflection, and for the first such call the JVM generates classes. A connection in memory has no
 * counters, so the same calls are made here, on a socket that is connected to nothing.
 */
final class TcpInfoRehearsal {
  private static final List<String> COUNTERS = List.of("totalRetrans", "retrans", "rtt");

  private TcpInfoRehearsal() {}

  /** Returns what was called; nothing where gRPC reads no counters, which is without epoll. */
  static List<Method> play() throws ReflectiveOperationException {
    if (!Epoll.isAvailable()) {
      return List.of();
    }
    List<Method> called = new ArrayList<>();
    EpollSocketChannel socket = new EpollSocketChannel();
    try {
      EpollTcpInfo info = new EpollTcpInfo();
      called.add(EpollSocketChannel.class.getMethod("tcpInfo", EpollTcpInfo.class));
      called.getLast().invoke(socket, info);
      for (String counter : COUNTERS) {
        called.add(EpollTcpInfo.class.getMethod(counter));
        called.getLast().invoke(info);
      }
    } finally {
      socket.unsafe().closeForcibly(); // it belongs to no event loop
    }
    return called;
  }
}
