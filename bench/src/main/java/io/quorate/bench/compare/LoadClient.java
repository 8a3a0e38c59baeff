// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.concurrent.CompletableFuture;

/**
 * A network client that sends benchmark requests to a system under test. By default, all systems
 * run {@link BenchmarkStateMachine} with the same commands and queries, so their results can be
 * verified in the same way.
 *
 * <p>Implementations are thread-safe. A future completes with the state machine's result, or fails
 * with a {@link io.quorate.api.error.ConsensusException} that gives the call's outcome. Any other
 * failure counts as indeterminate.
 */
public interface LoadClient extends AutoCloseable {

  /**
   * Submits a command with at-most-once semantics. Implementations must not retry the command if a
   * retry could apply it twice.
   */
  CompletableFuture<byte[]> write(int client, byte[] command);

  /** Runs a query at the configured consistency level. */
  default CompletableFuture<byte[]> read(int client, byte[] query) {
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
    return readLinearizable(BenchmarkStateMachine.valueOf(0));
  }

  /** Fails outstanding calls and releases resources. */
  @Override
  void close();

  /** Sends a command that takes effect after those of earlier calls to this method. */
  default CompletableFuture<?> writeInOrder(byte[] command) {
    return CompletableFuture.completedFuture(writeAndWait(0, command));
  }
}
