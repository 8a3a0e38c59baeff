// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.core.runtime.ThreadPools;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers one HTTP request per connection. At the limit, a new connection evicts the oldest, so
 * idle connections neither use up descriptors nor make a liveness probe fail. The JDK's server can
 * only refuse new connections.
 */
final class HttpListener implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 64;
  static final String TEXT = "text/plain; charset=utf-8";

  private static final int REQUEST_BYTES_MAX = 32 << 10;
  private static final int READ_TIMEOUT_MILLIS = 30_000;
  private static final int BACKLOG = 1024;
  private static final long ACCEPT_RETRY_NANOS = 100_000_000;
  private static final Pattern REQUEST_LINE =
      Pattern.compile("([A-Z]+) (?:http://[^/ ]*+)?([^? ]++)[^ ]* HTTP/1");

  record Response(int status, String type, String text) {}

  private final ServerSocket listener;
  private final ExecutorService threads = ThreadPools.bounded("quorate-http", CONNECTIONS_MAX + 1);

  // Oldest first, and guarded by this.
  private final SequencedSet<Socket> reading = new LinkedHashSet<>();
  private final SequencedSet<Socket> responding = new LinkedHashSet<>();

  HttpListener(String host, int port) throws IOException {
    listener = new ServerSocket(port, BACKLOG, InetAddress.getAllByName(host)[0]);
  }

  /** Starts serving the page that the function returns for a path. */
  void start(Function<String, Response> pages) {
    threads.execute(() -> {
      while (!listener.isClosed()) {
        try {
          admit(listener.accept(), pages);
        } catch (IOException e) { // Closed, or out of descriptors.
          LockSupport.parkNanos(ACCEPT_RETRY_NANOS);
        }
      }
    });
  }

  private synchronized void admit(Socket socket, Function<String, Response> pages)
      throws IOException {
    if (listener.isClosed()) {
      socket.close();
      return;
    }
    if (reading.size() + responding.size() >= CONNECTIONS_MAX) {
      release((reading.size() > responding.size() ? reading : responding).getFirst());
    }
    reading.add(socket);
    threads.execute(() -> serve(socket, pages));
  }

  private void serve(Socket socket, Function<String, Response> pages) {
    try {
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      Matcher request = REQUEST_LINE.matcher(readHead(in));
      synchronized (this) {
        reading.remove(socket);
        responding.add(socket);
      }
      String method = request.lookingAt() ? request.group(1) : "";
      Response page =
          switch (method) {
            case "GET", "HEAD" -> pages.apply(request.group(2));
            case "" -> new Response(400, TEXT, "the request is malformed or exceeds 32 KiB\n");
            default -> new Response(405, TEXT, "method not allowed; use GET or HEAD\n");
          };
      byte[] body = page.text().getBytes(StandardCharsets.UTF_8);
      String head =
          "HTTP/1.1 %s %s\r\nContent-Type: %s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n"
              .formatted(
                  page.status(), page.status() == 200 ? "OK" : "Error", page.type(), body.length);
      socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      socket.getOutputStream().write(body, 0, method.equals("HEAD") ? 0 : body.length);
      // Closing with unread input would reset the connection, and could discard the response.
      socket.shutdownOutput();
      in.skipNBytes(REQUEST_BYTES_MAX);
    } catch (IOException ignored) {
      // The client has disconnected, timed out or been evicted.
    } finally {
      release(socket);
    }
  }

  /** Returns the lines before the first empty one, or nothing if they are too long. */
  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    for (int count = 0; count < REQUEST_BYTES_MAX; count++) {
      int next = in.read();
      if (next < 0 || (next == '\n' && !head.isEmpty() && head.charAt(head.length() - 1) == '\n')) {
        return head.toString();
      }
      if (next != '\r') {
        head.append((char) next);
      }
    }
    return "";
  }

  private synchronized void release(Socket socket) {
    reading.remove(socket);
    responding.remove(socket);
    closeQuietly(socket);
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // The descriptor is released anyway.
    }
  }

  @Override
  public synchronized void close() {
    closeQuietly(listener);
    reading.forEach(HttpListener::closeQuietly);
    responding.forEach(HttpListener::closeQuietly);
    threads.shutdownNow();
  }
}
