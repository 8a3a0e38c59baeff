// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.LoadClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs one cluster session per connection. The sessions share a media driver and a polling thread,
 * because a spinning thread for each would starve the replicas.
 */
final class AeronLoadClient implements LoadClient {
  private static final long CLOSE_MILLIS_MAX = 20_000;

  private final List<AeronSession> sessions;
  private final Thread owner;
  private volatile boolean closing;

  AeronLoadClient(ClusterUnderTestConfig setup) {
    sessions =
        Stream.generate(() -> new AeronSession(setup)).limit(setup.connectionsOr(1)).toList();
    String directory = AeronContender.driverDirectory(setup, "client");
    owner = Thread.ofPlatform().name("aeron-client").daemon().start(() -> run(directory));
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return sessions.get(client % sessions.size()).send(MessageCodec.COMMAND, command);
  }

  @Override
  public CompletableFuture<byte[]> read(int client, byte[] query) {
    return sessions.get(client % sessions.size()).send(MessageCodec.QUERY, query);
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return read(0, query);
  }

  @Override
  public CompletableFuture<?> probe() {
    return CompletableFuture.allOf(
        sessions.stream()
            .map(session -> session.send(MessageCodec.QUERY, BenchmarkStateMachine.valueOf(0)))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void close() {
    closing = true;
    try {
      owner.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(String directory) {
    IdleStrategy idle = AeronContender.GATE.around(BackoffIdleStrategy::new).get();
    try (MediaDriver driver = MediaDriver.launch(AeronContender.driver(directory));
        Aeron aeron =
            Aeron.connect(
                new Aeron.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .errorHandler(AeronContender.QUIET))) {
      while (!closing) {
        int work = 0;
        for (AeronSession session : sessions) {
          work += session.poll(aeron);
        }
        idle.idle(work);
      }
    } finally {
      sessions.forEach(AeronSession::close);
    }
  }
}
