// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.error.ConsensusException;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.Lease;
import io.quorate.coordination.SharedMap;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that takes a lock and then writes to a map until it is killed. It prints the outcome of
 * each write. It uses only the documented API, so that it also runs with the jars of the release.
 */
final class UpgradeLoad {
  static final String LOCKED = "locked with token ";
  static final String ACKNOWLEDGED = "acknowledged ";
  static final String FAILED = "failed: ";

  private static final int WRITERS = 3;
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  /** The lock outlasts the test, even if this client cannot renew it. */
  private static final Duration LEASE = Duration.ofMinutes(5);

  private UpgradeLoad() {}

  /** Takes the configuration file, and the name of the lock and the map. */
  public static void main(String[] args) throws InterruptedException {
    GroupConfig group = GroupConfig.load(Path.of(args[0]), Map.of());
    ClientSettings settings = ClientSettings.DEFAULT.withTimeout(Duration.ofSeconds(3));
    Coordination coordination = Coordination.of(QuorateClient.connect(group, settings).log());
    Lease lease = coordination.lock(args[1]).withLease(LEASE).acquire();
    System.out.println(LOCKED + lease.token());

    AtomicLong keys = new AtomicLong();
    for (int i = 0; i < WRITERS; i++) {
      new Thread(() -> write(coordination.map(args[1]), keys)).start();
    }
  }

  private static void write(SharedMap<String> map, AtomicLong keys) {
    while (true) {
      String key = Long.toString(keys.incrementAndGet());
      try {
        map.put(key, "");
        System.out.println(ACKNOWLEDGED + key);
      } catch (ConsensusException e) {
        System.out.println(FAILED + e.getMessage());
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
      }
    }
  }
}
