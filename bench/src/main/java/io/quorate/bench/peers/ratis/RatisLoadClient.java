// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.ratis;

import io.quorate.api.error.Indeterminate;
import io.quorate.bench.compare.LoadClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;

/**
 * Sends benchmark requests through a Ratis client, which finds the leader and retries calls. The
 * servers deduplicate retries.
 */
final class RatisLoadClient implements LoadClient {
  private final RaftClient client;

  RatisLoadClient(RaftClient client) {
    this.client = client;
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return answer(this.client.async().send(CounterStateMachine.message(command)));
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return answer(client.async().sendReadOnlyUnordered(CounterStateMachine.message(query)));
  }

  /**
   * Sends a request that only the leader accepts. A read would leave the client with its first
   * server, and a follower must ask the leader for the index of every read.
   */
  @Override
  public CompletableFuture<?> probe() {
    return client.async().watch(0, ReplicationLevel.MAJORITY);
  }

  private static CompletableFuture<byte[]> answer(CompletableFuture<RaftClientReply> reply) {
    return reply.thenApply(each -> {
      Message message = each.getMessage();
      if (!each.isSuccess() || message == null) {
        // The command may have been applied even though the Ratis client reported a failure.
        throw new CompletionException(
            new Indeterminate("the outcome of the Ratis request is unknown"));
      }
      return message.getContent().toByteArray();
    });
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw new IllegalStateException("cannot close the Ratis client: " + e, e);
    }
  }
}
