// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy that forwards only as many bytes to a replica as the test allows. */
final class ThrottlingProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 4 << 10;

  final AtomicInteger connections = new AtomicInteger();
  final AtomicLong forwardedBytes = new AtomicLong();
  private final Semaphore permits = new Semaphore(0);
  private final ServerSocket listener = new ServerSocket();
  private final Endpoint to;

  ThrottlingProxy(Endpoint to) throws IOException {
    this.to = to;
    listener.setReceiveBufferSize(64 << 10);
    listener.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
    Thread.ofVirtual().start(this::accept);
  }

  Endpoint endpoint() {
    return new Endpoint("127.0.0.1", listener.getLocalPort());
  }

  /** Allows approximately this many more bytes to be forwarded. */
  void allow(long bytes) {
    permits.release(Math.toIntExact(bytes));
  }

  /** Stops forwarding until the next call of {@link #allow}. */
  void block() {
    permits.drainPermits();
  }

  private void accept() {
    try {
      while (true) {
        Socket near = listener.accept();
        connections.incrementAndGet();
        Socket far = new Socket(to.host(), to.port());
        Thread.ofVirtual().start(() -> forward(near, far, true));
        Thread.ofVirtual().start(() -> forward(far, near, false));
      }
    } catch (IOException e) {
      permits.release(1 << 28); // The proxy was closed, so unblock the forwarding threads.
    }
  }

  private void forward(Socket from, Socket into, boolean throttled) {
    byte[] piece = new byte[CHUNK_BYTES];
    try (from;
        into) {
      InputStream in = from.getInputStream();
      OutputStream out = into.getOutputStream();
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        if (throttled) {
          permits.acquireUninterruptibly(read);
          forwardedBytes.addAndGet(read);
        }
        out.write(piece, 0, read);
      }
    } catch (IOException e) {
      // One socket was closed. The try-with-resources statement closes the other one.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
