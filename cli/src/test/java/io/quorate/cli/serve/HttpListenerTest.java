// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class HttpListenerTest {
  private final Endpoint at = Endpoint.parse(FreePorts.address());

  @Test
  void answersValidAndInvalidRequests() throws IOException {
    try (HttpListener listener = new HttpListener(at.host(), at.port())) {
      listener.start(path -> new HttpListener.Response(200, HttpListener.TEXT, path));
      assertThat(ask("GET /a?b=c HTTP/1.1\r\nHost: x")).startsWith("HTTP/1.1 200").endsWith("\n/a");
      assertThat(ask("GET http://x:1/a HTTP/1.0")).endsWith("\n/a");
      assertThat(ask("HEAD /a HTTP/1.1")).contains("Content-Length: 2").endsWith("\r\n\r\n");
      assertThat(ask("POST /a HTTP/1.1")).startsWith("HTTP/1.1 405");
      assertThat(ask("hello")).startsWith("HTTP/1.1 400");
      assertThat(ask("GET /a HTTP/1.1\r\nX: " + "x".repeat(40_000))).startsWith("HTTP/1.1 400");
    }
  }

  private String ask(String head) throws IOException {
    try (Socket socket = new Socket(at.host(), at.port())) {
      socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
