// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.Overloaded;
import io.quorate.bench.compare.LoadClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends benchmark requests to the SOFAJRaft leader through its RPC client. A call is retried on
 * another replica if the first is not the leader or is unreachable. A call with an unknown outcome
 * is not retried, because SOFAJRaft has no sessions to deduplicate it.
 */
final class JraftLoadClient implements LoadClient {
  private static final long CALL_MILLIS_MAX = 10_000;
  private static final long PAUSE_MILLIS = 5;

  private final RpcClient client;
  private final List<Endpoint> members;
  private final ScheduledExecutorService retries;

  /** Index of the presumed leader in {@code members}. */
  private volatile int leader;

  JraftLoadClient(RpcClient client, List<Endpoint> members) {
    this.client = client;
    this.members = members;
    this.retries =
        Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().name("jraft-retries").daemon().unstarted(task));
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return new Call(new RpcMessage(RpcMessage.WRITE, command)).send();
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return new Call(new RpcMessage(RpcMessage.READ, query)).send();
  }

  @Override
  public void close() {
    client.shutdown();
    retries.shutdownNow();
  }

  /**
   * A client call that is retried until it succeeds, times out, or fails with an unknown outcome.
   */
  private final class Call {
    private final RpcMessage message;
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private final long deadlineNanos =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CALL_MILLIS_MAX);

    Call(RpcMessage message) {
      this.message = message;
    }

    CompletableFuture<byte[]> send() {
      ask();
      return answer;
    }

    private void ask() {
      int asked = leader;
      try {
        client.invokeAsync(
            members.get(asked),
            message,
            (result, failure) -> onEnd(asked, result, failure),
            CALL_MILLIS_MAX);
      } catch (RemotingException e) {
        // The request was not sent because there is no connection, so it is safe to retry on
        // another replica.
        tryAnother(asked, "");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        answer.completeExceptionally(new Indeterminate("interrupted while sending the request"));
      }
    }

    private void onEnd(int asked, @Nullable Object result, @Nullable Throwable failure) {
      if (!(result instanceof RpcMessage response)) {
        leader = other(asked);
        // Complete the future on another thread. Its callback sends the next call, which may block
        // while connecting and so must not run on a network thread.
        retries.execute(
            () -> answer.completeExceptionally(new Indeterminate("no response: " + failure)));
        return;
      }
      switch (response.kind()) {
        case RpcMessage.ANSWER -> answer.complete(response.body());
        case RpcMessage.NOT_LEADER -> tryAnother(asked, response.text());
        case RpcMessage.BUSY ->
            answer.completeExceptionally(
                new Overloaded("too many requests are in flight", Duration.ofMillis(PAUSE_MILLIS)));
        default -> answer.completeExceptionally(new Indeterminate(response.text()));
      }
    }

    private void tryAnother(int asked, String hint) {
      if (System.nanoTime() > deadlineNanos) {
        answer.completeExceptionally(
            new Overloaded("no replica accepted the request", Duration.ofMillis(PAUSE_MILLIS)));
        return;
      }
      int hinted = members.stream().map(Endpoint::toString).toList().indexOf(hint);
      if (hinted >= 0 && hinted != asked) {
        leader = hinted;
        retries.execute(this::ask);
        return;
      }
      leader = other(asked);
      var _ = retries.schedule(this::ask, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Returns the replica to try after {@code asked} has failed. If another call has already
     * switched to a different replica, returns that one.
     */
    private int other(int asked) {
      int now = leader;
      return now != asked ? now : (asked + 1) % members.size();
    }
  }
}
