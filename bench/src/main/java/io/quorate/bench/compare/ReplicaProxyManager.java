// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * TCP proxies that simulate latency and partitions, one for each ordered pair of replicas. A cut
 * link forwards nothing but keeps its connections open, like a network that drops every packet. The
 * blocked data arrives when the link is restored, as it would through TCP retransmission.
 */
final class ReplicaProxyManager implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final int BACKLOG = 64;

  private final List<TcpProxy> proxies = new CopyOnWriteArrayList<>();

  /**
   * Starts a proxy.
   *
   * @param from the replica that connects through it
   * @param to the destination replica, or 0 for the object store
   * @param port the destination's loopback port
   * @param roundTrip the latency to add, half in each direction
   * @return the proxy's port
   */
  int open(int from, int to, int port, Duration roundTrip) throws IOException {
    TcpProxy proxy = new TcpProxy(from, to, port, roundTrip.dividedBy(2));
    proxies.add(proxy);
    Thread.ofPlatform().name("proxy-" + from + "-" + to).daemon().start(proxy::accept);
    return proxy.listener.getLocalPort();
  }

  /** Blocks all traffic to and from a replica. */
  void cut(int replica) {
    for (TcpProxy proxy : proxies) {
      if (proxy.from == replica || proxy.to == replica) {
        proxy.setCut(true);
      }
    }
  }

  /** Restores all links. */
  void restore() {
    for (TcpProxy proxy : proxies) {
      proxy.setCut(false);
    }
  }

  @Override
  public void close() {
    for (TcpProxy proxy : proxies) {
      proxy.close();
    }
  }

  /** A proxy for the connections that one replica opens to another. Data flows both ways. */
  private static final class TcpProxy {
    private final int from;
    private final int to;
    private final int port;
    private final Duration delay;
    private final ServerSocket listener;
    private final List<Socket> sockets = new ArrayList<>();
    private boolean cut;
    private boolean closed;

    TcpProxy(int from, int to, int port, Duration delay) throws IOException {
      this.delay = delay;
      this.from = from;
      this.to = to;
      this.port = port;
      this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    void accept() {
      try {
        while (true) {
          Socket downstream = listener.accept();
          Thread.ofPlatform().name("proxy-connection").daemon().start(() -> connect(downstream));
        }
      } catch (IOException e) {
        close();
      }
    }

    private void connect(Socket downstream) {
      try {
        if (!awaitOpen()) {
          downstream.close();
          return;
        }
        Socket upstream = new Socket(InetAddress.getLoopbackAddress(), port);
        register(downstream, upstream);
        Thread.ofPlatform()
            .name("proxy-connection")
            .daemon()
            .start(() -> pump(upstream, downstream));
        pump(downstream, upstream);
      } catch (IOException e) {
        closeQuietly(downstream);
      }
    }

    private synchronized void register(Socket downstream, Socket upstream) throws IOException {
      downstream.setTcpNoDelay(true);
      upstream.setTcpNoDelay(true);
      sockets.removeIf(Socket::isClosed);
      sockets.add(downstream);
      sockets.add(upstream);
    }

    private void pump(Socket source, Socket sink) {
      byte[] chunk = new byte[CHUNK_BYTES];
      try (InputStream in = source.getInputStream();
          OutputStream out =
              delay.isZero()
                  ? sink.getOutputStream()
                  : new DelayedOutputStream(sink.getOutputStream(), delay)) {
        for (int read = in.read(chunk); read >= 0 && awaitOpen(); read = in.read(chunk)) {
          out.write(chunk, 0, read);
        }
      } catch (IOException e) {
        // Wait until the link is restored before closing the sockets, so that the other end does
        // not see the disconnect during a partition.
        awaitOpen();
      } finally {
        closeQuietly(source);
        closeQuietly(sink);
      }
    }

    /** Blocks while the link is cut. Returns false if the proxy has been closed. */
    private synchronized boolean awaitOpen() {
      while (cut && !closed) {
        try {
          wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return false;
        }
      }
      return !closed;
    }

    synchronized void setCut(boolean isCut) {
      cut = isCut;
      notifyAll();
    }

    synchronized void close() {
      closed = true;
      notifyAll();
      closeQuietly(listener);
      sockets.forEach(TcpProxy::closeQuietly);
    }

    private static void closeQuietly(AutoCloseable socket) {
      try {
        socket.close();
      } catch (Exception e) {
        // Ignore the error, because the socket is no longer needed.
      }
    }
  }
}
