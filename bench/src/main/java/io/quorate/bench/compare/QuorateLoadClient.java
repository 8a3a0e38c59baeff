// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.node.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends benchmark requests to a Quorate group through the public client. */
final class QuorateLoadClient implements LoadClient {
  /**
   * The maximum number of sessions. The benchmark clients share these sessions, in the same way
   * that the threads of an application would.
   */
  private static final int SESSIONS_MAX = 4;

  private static final SessionOptions SESSION =
      new SessionOptions(SessionOptions.Order.NONE, Duration.ofMinutes(10));

  private final QuorateClient client;
  private final ReplicatedLog log;
  private final ReadConsistency reads;
  private final Function<Receipt, byte[]> toResult;
  private final List<Session> sessions = new ArrayList<>();

  QuorateLoadClient(
      QuorateClient client, ReadConsistency reads, Function<Receipt, byte[]> toResult) {
    this.toResult = toResult;
    this.reads = reads;
    this.client = client;
    log = client.log();
  }

  @Override
  public void open(int clients) {
    for (int i = 0; i < Math.min(SESSIONS_MAX, clients); i++) {
      sessions.add(log.openSession(SESSION).orTimeout(60, TimeUnit.SECONDS).join());
    }
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return submit(client, command).thenApply(toResult);
  }

  /**
   * Submits a command and blocks on the client's original future. Blocking on a dependent stage
   * would add a handoff to the callback executor.
   */
  @Override
  public byte[] writeAndWait(int client, byte[] command) {
    return toResult.apply(submit(client, command).join());
  }

  private CompletableFuture<Receipt> submit(int client, byte[] command) {
    return sessions.get(client % sessions.size()).submit(command);
  }

  /**
   * Checks that the group accepts requests by opening a session, which works with any state
   * machine.
   */
  @Override
  public CompletableFuture<?> probe() {
    return log.openSession(SESSION);
  }

  /** Closes the sessions, which would otherwise stay in the group until they expire. */
  void closeSessions() {
    sessions.forEach(Session::close);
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
