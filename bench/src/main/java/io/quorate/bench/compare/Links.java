// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * TCP proxies that simulate partitions, one for each ordered pair of replicas. A cut link forwards
 * nothing but keeps its connections open, like a network that drops every packet. The blocked data
 * arrives when the link is restored, as it would through TCP retransmission.
 */
final class Links implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final int BACKLOG = 64;

  private final List<Wire> wires = new CopyOnWriteArrayList<>();

  /**
   * Starts a proxy.
   *
   * @param from the replica that connects through it
   * @param to the destination replica, or 0 for the object store
   * @param port the destination's loopback port
   * @return the proxy's port
   */
  int open(int from, int to, int port) throws IOException {
    Wire wire = new Wire(from, to, port);
    wires.add(wire);
    Thread.ofPlatform().name("door-" + from + "-" + to).daemon().start(wire::accept);
    return wire.door.getLocalPort();
  }

  /** Blocks all traffic to and from a replica. */
  void cut(int replica) {
    for (Wire wire : wires) {
      if (wire.from == replica || wire.to == replica) {
        wire.set(true);
      }
    }
  }

  /** Restores all links. */
  void mend() {
    for (Wire wire : wires) {
      wire.set(false);
    }
  }

  @Override
  public void close() {
    for (Wire wire : wires) {
      wire.close();
    }
  }

  /** A proxy for the connections that one replica opens to another. Data flows both ways. */
  private static final class Wire {
    private final int from;
    private final int to;
    private final int port;
    private final ServerSocket door;
    private final List<Socket> sockets = new ArrayList<>();
    private boolean cut;
    private boolean closed;

    Wire(int from, int to, int port) throws IOException {
      this.from = from;
      this.to = to;
      this.port = port;
      this.door = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    void accept() {
      try {
        while (true) {
          Socket caller = door.accept();
          Thread.ofPlatform().name("wire").daemon().start(() -> connect(caller));
        }
      } catch (IOException e) {
        close();
      }
    }

    private void connect(Socket caller) {
      try {
        if (!pass()) {
          caller.close();
          return;
        }
        Socket called = new Socket(InetAddress.getLoopbackAddress(), port);
        keep(caller, called);
        Thread.ofPlatform().name("wire").daemon().start(() -> pump(called, caller));
        pump(caller, called);
      } catch (IOException e) {
        closeQuietly(caller);
      }
    }

    private synchronized void keep(Socket caller, Socket called) throws IOException {
      caller.setTcpNoDelay(true);
      called.setTcpNoDelay(true);
      sockets.removeIf(Socket::isClosed);
      sockets.add(caller);
      sockets.add(called);
    }

    private void pump(Socket source, Socket sink) {
      byte[] chunk = new byte[CHUNK_BYTES];
      try (InputStream in = source.getInputStream();
          OutputStream out = sink.getOutputStream()) {
        for (int read = in.read(chunk); read >= 0 && pass(); read = in.read(chunk)) {
          out.write(chunk, 0, read);
        }
      } catch (IOException e) {
        // Propagate the disconnect to the other end, but not while the link is cut.
        pass();
      } finally {
        closeQuietly(source);
        closeQuietly(sink);
      }
    }

    /** Blocks while the link is cut. Returns false once it is closed. */
    private synchronized boolean pass() {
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

    synchronized void set(boolean isCut) {
      cut = isCut;
      notifyAll();
    }

    synchronized void close() {
      closed = true;
      notifyAll();
      closeQuietly(door);
      sockets.forEach(Wire::closeQuietly);
    }

    private static void closeQuietly(AutoCloseable socket) {
      try {
        socket.close();
      } catch (Exception e) {
        // The socket is being discarded anyway.
      }
    }
  }
}
