// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Behaves like a host name: a change of its target affects only new connections. */
public final class TcpRelay implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private volatile Endpoint target;

  public TcpRelay(Endpoint target) throws IOException {
    this.target = target;
    Thread.ofVirtual().start(this::serve);
  }

  public String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  public void pointTo(Endpoint newTarget) {
    target = newTarget;
  }

  private void serve() {
    try (Socket client = server.accept()) {
      Thread.ofVirtual().start(this::serve);
      Endpoint to = target;
      Socket replica = new Socket(to.host(), to.port());
      Thread.ofVirtual().start(() -> copy(replica, client));
      copy(client, replica);
    } catch (IOException e) {
      // The relay or the replica has stopped.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
