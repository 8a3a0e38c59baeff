// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BlockingObjectStoreClientTest {
  @Test
  void doublesTheTimeoutOnlyAfterATimeout() throws IOException {
    var store = new FailingStore(List.of(0, 0, 15, 0));

    assertThat(BlockingObjectStoreClient.forBackups(store, store).get("key")).isNull();

    assertThat(store.timeoutSeconds).containsExactly(15L, 15L, 15L, 30L, 30L);
  }

  @Test
  void connectivityCheckGivesUpAfterTwoConnectTimeouts() {
    var store = new FailingStore(Collections.nCopies(8, 3));

    assertThatThrownBy(
            () -> BlockingObjectStoreClient.forConnectivityCheck(store, store).get("key"))
        .hasMessageContaining("no response");
    assertThat(Duration.ofNanos(store.nanoTime())).hasSeconds(6);
  }

  /**
   * A store that fails one request for each of the given delays, after that delay has passed in
   * virtual time. Later requests succeed.
   */
  private static final class FailingStore implements ObjectStore, WaitStrategy {
    final List<Long> timeoutSeconds = new ArrayList<>();
    private final ArrayDeque<Integer> delaySeconds;
    private long nanos;

    FailingStore(List<Integer> delaySeconds) {
      this.delaySeconds = new ArrayDeque<>(delaySeconds);
    }

    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      timeoutSeconds.add(Duration.ofNanos(timeoutNanos).toSeconds());
      listener.onDone(
          delaySeconds.isEmpty()
              ? new ObjectResult.Absent()
              : new ObjectResult.Unclear("no response"));
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration timeout) {
      sleep(Duration.ofSeconds(delaySeconds.isEmpty() ? 0 : delaySeconds.remove()));
      return future.join();
    }

    @Override
    public void join(CompletableFuture<?> future) {}

    @Override
    public void sleep(Duration duration) {
      nanos += duration.toNanos();
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void close() {}
  }
}
