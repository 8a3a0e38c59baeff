// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.local;

import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy in front of a replica. The test chooses its target and how much it forwards. */
public final class TcpRelay implements AutoCloseable {
  private static final int CHUNK_BYTES = 4 << 10;

  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong forwardedBytes = new AtomicLong();
  private final Semaphore permits = new Semaphore(0);
  private final ServerSocket listener = new ServerSocket();
  private volatile Endpoint target;

  /** Starts a relay that forwards nothing to the target until {@link #allow} is called. */
  public TcpRelay(Endpoint target) throws IOException {
    this.target = target;
    listener.setReceiveBufferSize(64 << 10);
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Thread.ofVirtual().start(this::serve);
  }

  /** Starts a relay that forwards more than any test sends. */
  public static TcpRelay to(Endpoint target) throws IOException {
    var relay = new TcpRelay(target);
    relay.allow(1 << 30);
    return relay;
  }

  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", listener.getLocalPort());
  }

  /** Changes the target. As with a host name, this affects only new connections. */
  public void pointTo(Endpoint newTarget) {
    target = newTarget;
  }

  /** Allows approximately this many more bytes to be forwarded to the target. */
  public void allow(int bytes) {
    permits.release(bytes);
  }

  /** Stops forwarding until the next call of {@link #allow}. */
  public void block() {
    permits.drainPermits();
  }

  public int connections() {
    return connections.get();
  }

  public long forwardedBytes() {
    return forwardedBytes.get();
  }

  private void serve() {
    try (Socket near = listener.accept()) {
      Thread.ofVirtual().start(this::serve);
      connections.incrementAndGet();
      Endpoint to = target;
      Socket far = new Socket(to.host(), to.port());
      Thread.ofVirtual().start(() -> forward(far, near, /* throttled= */ false));
      forward(near, far, /* throttled= */ true);
    } catch (IOException e) {
      // The relay or the replica has stopped.
    }
  }

  private void forward(Socket from, Socket into, boolean throttled) {
    byte[] piece = new byte[CHUNK_BYTES];
    try (from;
        into) {
      InputStream in = from.getInputStream();
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        if (throttled) {
          permits.acquireUninterruptibly(read);
          forwardedBytes.addAndGet(read);
        }
        into.getOutputStream().write(piece, 0, read);
      }
    } catch (IOException e) {
      // One socket was closed. The try-with-resources statement closes the other one.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    allow(1 << 28); // Unblocks the forwarding threads.
  }
}
