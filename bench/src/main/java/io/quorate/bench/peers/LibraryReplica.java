// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers;

import com.alipay.sofa.jraft.Status;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.Replica;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * A replica of another library in this process.
 *
 * @param statuses reads the current status
 * @param disconnect closes the connections, so that the replica cannot notify its peers. This is
 *     the closest that it can get to a crash
 * @param stop stops the disconnected replica. It may block, so it runs in the background
 */
public record LibraryReplica(
    BenchmarkStateMachine counters,
    Callable<Status> statuses,
    Runnable disconnect,
    AutoCloseable stop)
    implements Replica {
  @Override
  public Status status() {
    try {
      return statuses.call();
    } catch (Exception e) {
      throw new IllegalStateException("cannot read the status of a replica: " + e, e);
    }
  }

  @Override
  public byte[] clientStats() {
    return counters.queryLocked(BenchmarkStateMachine.clientStats());
  }

  @Override
  public CompletableFuture<Void> abort() {
    disconnect.run();
    return CompletableFuture.runAsync(
        () -> {
          try {
            stop.close();
          } catch (Exception e) {
            // Ignore the error, because the replica is being aborted.
          }
        },
        Thread.ofPlatform().name("library-abort").daemon()::start);
  }
}
