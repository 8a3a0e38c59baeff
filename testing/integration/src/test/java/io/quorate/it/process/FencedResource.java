// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A server that reads one token per line, and rejects it once it has seen a higher one. */
final class FencedResource implements AutoCloseable {
  private final ServerSocket server =
      new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  private final List<Long> accepted = new ArrayList<>();
  private final List<Long> rejected = new ArrayList<>();

  FencedResource() throws IOException {
    Thread.ofPlatform().daemon().start(this::serve);
  }

  int port() {
    return server.getLocalPort();
  }

  synchronized List<Long> accepted() {
    return List.copyOf(accepted);
  }

  synchronized List<Long> rejected() {
    return List.copyOf(rejected);
  }

  private void serve() {
    try (Socket socket = server.accept()) {
      Thread.ofPlatform().daemon().start(this::serve);
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      var out = new PrintWriter(socket.getOutputStream(), true, UTF_8);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out.println(write(Long.parseLong(line)) ? "accepted" : "rejected");
      }
    } catch (IOException e) {
      // The writer was killed, or the test has ended.
    }
  }

  private synchronized boolean write(long token) {
    boolean current = accepted.isEmpty() || token >= accepted.getLast();
    (current ? accepted : rejected).add(token);
    return current;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
