// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.concurrent.CompletableFuture;

/**
 * The network client through which a contender receives the load. By default, all contenders run
 * {@link CounterMachine} with the same commands and queries, so one check applies to all.
 *
 * <p>Implementations are thread-safe. A future completes with the state machine's result, or fails
 * with a {@link io.quorate.api.error.ConsensusException} that gives the call's outcome. Any other
 * failure counts as indeterminate.
 */
public interface LoadClient extends AutoCloseable {

  /** Blocks until the target is ready for calls from clients 0 to {@code clients - 1}. */
  default void open(int clients) {}

  /** Replicates a command at most once. It must not be resent if that could apply it twice. */
  CompletableFuture<byte[]> write(int client, byte[] command);

  /** Runs a query at the comparison's consistency level. */
  default CompletableFuture<byte[]> read(byte[] query) {
    return readLinearizable(query);
  }

  /** Runs a query that reflects every acknowledged command. */
  CompletableFuture<byte[]> readLinearizable(byte[] query);

  /** Replicates a command like {@link #write}, and blocks until the result is available. */
  default byte[] writeAndWait(int client, byte[] command) {
    return write(client, command).join();
  }

  /** Sends a request that succeeds only once the leader serves clients. */
  default CompletableFuture<?> probe() {
    return readLinearizable(CounterMachine.valueOf(0));
  }

  /** Fails outstanding calls and releases resources. */
  @Override
  void close();
}
