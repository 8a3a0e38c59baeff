// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Indeterminate;
import io.quorate.samples.config.ConfigClient;
import io.quorate.samples.config.ConfigStore;
import io.quorate.samples.locks.LockClient;
import io.quorate.samples.locks.LockService;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The background loops of the sample clients continue after a call has timed out. */
class ClientOutageTest {
  private final AtomicInteger calls = new AtomicInteger();
  @TempDir private Path directory;

  @Test
  void leaseIsRenewedAfterATimeout() throws InterruptedException {
    try (var group = new LocalCluster(directory, "raft", 1, LockService::new).startAll()) {
      LockClient locks = LockClient.open(failing(group, "submit", 2));
      LockClient.Lease lease = locks.acquire("report", Duration.ofSeconds(1));
      Await.until("the renewal is repeated", () -> calls.get() > 2);
      locks.close();
      Await.until("renewals stop", lease::hasEnded);
    }
  }

  @Test
  void settingsAreFollowedAfterATimeout() {
    try (var group = new LocalCluster(directory, "raft", 1, ConfigStore::new).startAll()) {
      ConfigClient config = new ConfigClient(failing(group, "read", 1));
      assertThatThrownBy(
              () -> config.follow("shop", settings -> Thread.currentThread().interrupt()))
          .isInstanceOf(InterruptedException.class);
    }
  }

  private ReplicatedLog failing(LocalCluster group, String name, int call) {
    return (ReplicatedLog)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (proxy, method, arguments) ->
                method.getName().equals(name) && calls.incrementAndGet() == call
                    ? CompletableFuture.failedFuture(new Indeterminate("timed out"))
                    : method.invoke(group.node("n1").log(), arguments));
  }
}
