// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HttpListenerTest {
  private final Endpoint at = Endpoint.parse(FreePorts.address());

  @Test
  void answersValidAndInvalidRequests() throws IOException {
    try (HttpListener listener = start(path -> path)) {
      assertThat(ask("\r\nGET /%61 HTTP/1.1")).endsWith("\n/a");
      assertThat(ask("GET /% HTTP/1.1")).startsWith("HTTP/1.1 400 Bad Request");
      assertThat(ask("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1"))
          .contains("Connection: close")
          .endsWith("\n/a");
      assertThat(ask("PUT /a HTTP/1.1\r\nContent-Length: 1000004\r\n\r\n" + "x".repeat(1_000_000)))
          .startsWith("HTTP/1.1 405");
      assertThat(ask("GET /a?b=c HTTP/1.1\r\nHost: x")).startsWith("HTTP/1.1 200").endsWith("\n/a");
      assertThat(ask("GET http://x:1/a HTTP/1.0")).endsWith("\n/a");
      assertThat(ask("HEAD /a HTTP/1.1")).contains("Content-Length: 2").endsWith("\r\n\r\n");
      assertThat(ask("POST /a HTTP/1.1")).startsWith("HTTP/1.1 405");
      assertThat(ask("hello")).startsWith("HTTP/1.1 400");
      assertThat(ask("GET /a HTTP/1.1\r\nX: " + "x".repeat(40_000))).startsWith("HTTP/1.1 400");
    }
  }

  @Test
  void answersABurstOfClientsThatCloseTheirOutput() throws IOException {
    try (HttpListener listener = start(path -> path);
        Closer closer = Closer.create()) {
      List<Socket> burst = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        burst.add(closer.register(new Socket(at.host(), at.port())));
      }
      assertThat(ask("GET /last HTTP/1.0")).endsWith("/last");
      for (Socket socket : burst) {
        socket.getOutputStream().write("GET /a HTTP/1.0\n\n".getBytes(UTF_8));
        socket.shutdownOutput();
        assertThat(socket.getInputStream()).asString(UTF_8).endsWith("\n/a");
      }
    }
  }

  @Test
  @Tag("full")
  void slowReaderDelaysNobodyAndGetsTheWholePage() throws IOException {
    int bytes = 16 << 20;
    try (HttpListener listener = start(path -> path.equals("/large") ? "x".repeat(bytes) : path);
        Socket slow = new Socket(at.host(), at.port())) {
      slow.getOutputStream().write("GET /large HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertThat(slow.getInputStream().read()).isEqualTo('H');
      assertThat(ask("GET /a HTTP/1.1")).endsWith("\n/a");
      assertThat(slow.getInputStream().readAllBytes().length).isGreaterThan(bytes);
    }
  }

  private HttpListener start(UnaryOperator<String> pages) throws IOException {
    var listener =
        new HttpListener(
            path -> new HttpListener.Response(200, HttpListener.TEXT, pages.apply(path)));
    listener.start(at.host(), at.port());
    return listener;
  }

  private String ask(String head) throws IOException {
    try (Socket socket = new Socket(at.host(), at.port())) {
      socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
