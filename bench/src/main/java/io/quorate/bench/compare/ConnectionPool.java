// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Assigns each benchmark client to one of several separate library clients, round-robin. */
public final class ConnectionPool implements LoadClient {
  private final List<LoadClient> connections = new ArrayList<>();

  /** Creates {@code count} clients, which this pool closes. */
  public ConnectionPool(int count, Supplier<? extends LoadClient> factory) {
    try {
      while (connections.size() < count) {
        connections.add(factory.get());
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return connectionOf(client).write(client / connections.size(), command);
  }

  @Override
  public byte[] writeAndWait(int client, byte[] command) {
    return connectionOf(client).writeAndWait(client / connections.size(), command);
  }

  @Override
  public CompletableFuture<?> writeInOrder(byte[] command) {
    return connections.getFirst().writeInOrder(command);
  }

  @Override
  public CompletableFuture<byte[]> read(int client, byte[] query) {
    return connectionOf(client).read(client / connections.size(), query);
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return connections.getFirst().readLinearizable(query);
  }

  /** Probes every connection, so that none is still being established when the load starts. */
  @Override
  public CompletableFuture<?> probe() {
    return CompletableFuture.allOf(
        connections.stream().map(LoadClient::probe).toArray(CompletableFuture<?>[]::new));
  }

  private LoadClient connectionOf(int client) {
    return connections.get(client % connections.size());
  }

  @Override
  public void close() {
    connections.forEach(LoadClient::close);
  }
}
