// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.node.QuorateClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends benchmark requests to a Quorate group through the public client. */
final class QuorateLoadClient implements LoadClient {
  private final QuorateClient client;
  private final ReplicatedLog log;
  private final ReadConsistency reads;
  private final Function<Receipt, byte[]> toResult;

  QuorateLoadClient(
      QuorateClient client, ReadConsistency reads, Function<Receipt, byte[]> toResult) {
    this.toResult = toResult;
    this.reads = reads;
    this.client = client;
    log = client.log();
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return log.submit(command).thenApply(toResult);
  }

  /**
   * Submits a command and blocks on the client's original future. Blocking on a dependent stage
   * would add a handoff to the callback executor.
   */
  @Override
  public byte[] writeAndWait(int client, byte[] command) {
    return toResult.apply(log.submit(command).join());
  }

  /**
   * Checks that the group accepts requests by opening a session, which works with any state
   * machine. If it were left open, the garbage collector would close it during the measurement.
   */
  @Override
  public CompletableFuture<?> probe() {
    return log.openSession().thenAccept(Session::close);
  }

  @Override
  public CompletableFuture<?> writeInOrder(byte[] command) {
    return log.submit(command);
  }

  @Override
  public CompletableFuture<byte[]> read(int client, byte[] query) {
    return log.read(query, reads);
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return log.read(query, ReadConsistency.LINEARIZABLE);
  }

  @Override
  public void close() {
    client.close();
  }
}
