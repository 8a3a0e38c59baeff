// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReplicaProxyManagerTest {
  private static final int SILENCE_MILLIS = 50;
  private static final int TIMEOUT_MILLIS = 10_000;

  private final ReplicaProxyManager links = new ReplicaProxyManager();
  private ServerSocket echo;
  private Socket client;

  @BeforeEach
  void connect() throws IOException {
    echo = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().start(this::serveEcho);
    int proxyPort = links.open(1, 2, echo.getLocalPort(), Duration.ZERO);
    client = new Socket(InetAddress.getLoopbackAddress(), proxyPort);
    client.setSoTimeout(TIMEOUT_MILLIS);
  }

  private void serveEcho() {
    try (Socket caller = echo.accept()) {
      caller.getInputStream().transferTo(caller.getOutputStream());
    } catch (IOException e) {
      // The socket was closed at the end of the test.
    }
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    links.close();
    echo.close();
  }

  @Test
  void deliversBlockedDataAfterRestore() throws IOException {
    client.getOutputStream().write(1);
    assertThat(client.getInputStream().read()).isEqualTo(1);

    links.cut(2);
    client.getOutputStream().write(2);
    client.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> client.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);

    links.restore();
    client.setSoTimeout(TIMEOUT_MILLIS);
    assertThat(client.getInputStream().read()).isEqualTo(2);
  }

  @Test
  void partitionDoesNotAffectOtherLinks() throws IOException {
    links.cut(3);
    client.getOutputStream().write(3);

    assertThat(client.getInputStream().read()).isEqualTo(3);
  }

  @Test
  void delayedStreamDeliversEverythingInOrderBeforeClosing() throws IOException {
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    byte[] sent = new byte[10_000];
    new SplittableRandom(1).nextBytes(sent);
    Duration delay = Duration.ofMillis(100);
    long start = System.nanoTime();
    try (OutputStream out = new DelayedOutputStream(received, delay)) {
      for (byte value : sent) {
        out.write(value);
      }
    }

    assertThat(received.toByteArray()).isEqualTo(sent);
    // The upper bound shows that the delays overlap instead of adding up.
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isBetween(delay, delay.multipliedBy(sent.length / 2));
  }
}
