// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.StubObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

public class BlockingObjectStoreClientTest {
  @Test
  void doublesTheTimeoutOnlyAfterATimeout() throws IOException {
    var store = new FailingStore(List.of(0, 0, 15, 0));

    assertThat(BlockingObjectStoreClient.forBackups(store).with(store).get("key")).isNull();

    assertThat(store.timeoutSeconds).containsExactly(15L, 15L, 15L, 30L, 30L);
  }

  @Test
  void connectivityCheckGivesUpAfterTwoConnectTimeouts() {
    var store = new FailingStore(Collections.nCopies(8, 3));

    assertThatThrownBy(
            () -> BlockingObjectStoreClient.forConnectivityCheck(store).with(store).get("key"))
        .hasMessageContaining("no response");
    assertThat(Duration.ofNanos(store.nanoTime())).hasSeconds(6);
  }

  static Stream<Arguments> clientsAndBudgets() {
    return Stream.of(
        client(BlockingObjectStoreClient::forInspection, 60),
        client(BlockingObjectStoreClient::forBackups, 60),
        client(BlockingObjectStoreClient::forBackendSwitch, 60),
        client(BlockingObjectStoreClient::forConnectivityCheck, 9));
  }

  private static Arguments client(
      Function<ObjectStore, BlockingObjectStoreClient> factory, int seconds) {
    return Arguments.of(factory, seconds);
  }

  @ParameterizedTest
  @MethodSource("clientsAndBudgets")
  void backsOffUntilTheBudgetEndsIfTheStoreThrottles(
      Function<ObjectStore, BlockingObjectStoreClient> factory, int seconds) throws IOException {
    var recovering = new ThrottlingStore(seconds - 1);
    var overloaded = new ThrottlingStore(3600);

    assertThat(factory.apply(recovering).with(recovering).get("key")).isNull();
    assertThatThrownBy(() -> factory.apply(overloaded).with(overloaded).get("key"))
        .hasMessageContaining("throttled");

    assertThat(Duration.ofNanos(overloaded.nanoTime()).toSeconds())
        .isBetween((long) seconds, seconds + 4L);
    assertThat(overloaded.requests).isLessThan(30);
  }

  /** A store that throttles all requests for some time. */
  private static final class ThrottlingStore extends FailingStore {
    private final long untilNanos;
    int requests;

    ThrottlingStore(int seconds) {
      super(List.of());
      untilNanos = Duration.ofSeconds(seconds).toNanos();
    }

    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      requests++;
      listener.onDone(
          nanoTime() < untilNanos ? new ObjectResult.Throttled() : new ObjectResult.Absent());
    }
  }

  @Test
  public void slowResponseDoesNotDelayTheOtherRequests() throws IOException {
    List<String> keys = IntStream.range(0, 100).mapToObj(String::valueOf).toList();
    var store = new SlowFirstResponse();
    List<String> read = new ArrayList<>();

    BlockingObjectStoreClient.forBackendSwitch(store)
        .with(store)
        .getEach(keys, (key, bytes) -> read.add(key));

    assertThat(read)
        .as("the order of the reads")
        .containsExactlyInAnyOrderElementsOf(keys)
        .endsWith("0");
  }

  /** A store that answers its first request only when the client cannot continue without it. */
  private static final class SlowFirstResponse extends FailingStore {
    private Runnable answerFirst = () -> {};

    SlowFirstResponse() {
      super(List.of());
    }

    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      Runnable answer = () -> listener.onDone(new ObjectResult.Found(new byte[1], "etag"));
      if (request.key().equals("0")) {
        answerFirst = answer;
      } else {
        answer.run();
      }
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration timeout) {
      if (!future.isDone()) {
        answerFirst.run();
      }
      return future.join();
    }
  }

  /**
   * A store that fails one request for each of the given delays, after that delay has passed in
   * virtual time. Later requests succeed.
   */
  private static class FailingStore implements StubObjectStore, WaitStrategy {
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
  }
}
