// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import io.quorate.node.client.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * An abstraction of blocking waits, which allows the simulator to replace real time with virtual
 * time.
 */
public interface WaitStrategy {
  /** The default implementation, which waits in real time. */
  WaitStrategy SYSTEM =
      new WaitStrategy() {
        @Override
        public <T> T await(CompletableFuture<T> future, Duration timeout) throws IOException {
          try {
            return Waits.on(future, timeout);
          } catch (ExecutionException e) {
            throw new IOException(Waits.cause(e));
          }
        }

        @Override
        public void join(CompletableFuture<?> future) {
          var _ = future.join();
        }

        @Override
        public void sleep(Duration duration) throws IOException {
          Waits.pause(duration);
        }

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }
      };

  /** Returns the result of a future, or throws if it fails or the timeout expires. */
  <T> T await(CompletableFuture<T> future, Duration timeout) throws IOException;

  /** Waits for a future that is certain to complete, ignoring interrupts. */
  void join(CompletableFuture<?> future);

  /** Sleeps for the given duration. */
  void sleep(Duration duration) throws IOException;

  /** Returns the monotonic time. */
  long nanoTime();
}
