// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that writers never block, even if the output is not read. */
final class NonBlockingOutputStreamTest {
  private static final int LINES = 3 * NonBlockingOutputStream.WRITES_MAX;

  /** A pipe that blocks writes until the test releases it. */
  private static final class FullPipe extends ByteArrayOutputStream {
    private final CountDownLatch writer = new CountDownLatch(1);
    private final CountDownLatch reader = new CountDownLatch(1);

    @Override
    public void write(byte[] bytes) throws IOException {
      writer.countDown();
      try {
        reader.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      super.write(bytes);
    }
  }

  @Test
  void forwardsAllOutput() {
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    NonBlockingOutputStream stream = new NonBlockingOutputStream(screen, UTF_8);
    PrintStream text = new PrintStream(stream, true, UTF_8);
    text.println("n1 est prêt");
    text.print("last words");
    text.flush();
    stream.awaitDrained();
    assertThat(screen.toString(UTF_8)).isEqualTo("n1 est prêt%nlast words".formatted());
  }

  @Test
  void keepsWritingAfterAnError() {
    ByteArrayOutputStream screen =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes) throws IOException {
            if (bytes[0] == '!') {
              throw new OutOfMemoryError("thrown by the test");
            }
            super.write(bytes);
          }
        };
    NonBlockingOutputStream stream = new NonBlockingOutputStream(screen, UTF_8);
    stream.write('!');
    stream.write('a');
    stream.awaitDrained();
    assertThat(screen.toString(UTF_8)).isEqualTo("a");
  }

  @Test
  @Timeout(30)
  void dropsAndReportsLinesWhenBlocked() throws InterruptedException {
    FullPipe pipe = new FullPipe();
    NonBlockingOutputStream stream = new NonBlockingOutputStream(pipe, UTF_8);
    PrintStream text = new PrintStream(stream, true, UTF_8);
    for (int i = 1; i <= LINES; i++) {
      text.println("line " + i);
      pipe.writer.await();
    }
    assertThat(pipe.size()).isZero();
    // Unblock the pipe only during shutdown, while the queue is still full.
    Thread ending = Thread.ofPlatform().start(stream::awaitDrained);
    while (ending.getState() != Thread.State.TIMED_WAITING) {
      assertThat(ending.isAlive()).as("shutdown waits for the queue to drain").isTrue();
      Thread.onSpinWait();
    }
    pipe.reader.countDown();
    ending.join();
    // Only the line that was being written and the lines that fit in the queue are kept.
    int kept = NonBlockingOutputStream.WRITES_MAX + 1;
    assertThat(pipe.toString(UTF_8).lines())
        .hasSize(kept + 1)
        .startsWith(
            "line 1",
            "quorate: " + (LINES - kept) + " lines were dropped because the output was blocked",
            "line 2")
        .endsWith("line " + kept);
  }
}
