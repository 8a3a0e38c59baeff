// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.ProbeReport;
import io.quorate.s3.probe.StoreProbe;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.ObjectStoreContract;
import io.quorate.sim.contract.ObjectStoreHarness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the object store contract on Ceph's RADOS gateway. Run it with {@code external.sh ceph}. */
@Tag("external")
@Timeout(600)
final class CephTest extends ObjectStoreContract {
  private static final AtomicInteger BUCKETS = new AtomicInteger();

  @TempDir private static Path tempDir;
  @AutoClose private static CephGateway gateway;

  @BeforeAll
  static void start() throws IOException {
    gateway = CephGateway.start(tempDir.resolve("ceph"));
  }

  @Override
  public ObjectStoreHarness bucket() {
    String prefix = "contract-" + BUCKETS.incrementAndGet() + "/";
    return new ObjectStoreHarness() {
      @Override
      public ObjectStore open() {
        return AwsObjectStore.open(gateway.bucket());
      }

      @Override
      public String prefix() {
        return prefix;
      }

      @Override
      public int rounds() {
        return 20;
      }
    };
  }

  @Test
  void probeAcceptsCeph() {
    try (AwsObjectStore store = AwsObjectStore.open(gateway.bucket())) {
      ProbeReport report = StoreProbe.run(store, "probe/", ProbeOptions.THOROUGH);
      assertThat(report.rejectionReason("the gateway")).isEmpty();
      assertThat(report.undeletedKeys()).isEmpty();
    }
  }

  /** Kills all Ceph daemons under load, and then reads every acknowledged object. */
  @Test
  void acknowledgedWritesSurviveCrash() throws Exception {
    Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    try (AwsObjectStore store = AwsObjectStore.open(gateway.bucket())) {
      AtomicBoolean crashed = new AtomicBoolean();
      List<Thread> writers = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        String prefix = "crash/" + i + "/";
        writers.add(Thread.ofPlatform().start(() -> write(store, prefix, crashed, acknowledged)));
      }
      Await.until("100 objects are written", () -> acknowledged.size() >= 100);
      gateway.crash();
      crashed.set(true);
      for (Thread writer : writers) {
        writer.join();
      }
      for (String key : acknowledged) {
        assertThat(call(store, new ObjectRequest.Get(key, null)))
            .isInstanceOfSatisfying(
                ObjectResult.Found.class,
                found -> assertThat(found.bytes()).asString().isEqualTo(key));
      }
    }
  }

  /** Creates objects sequentially until Ceph has restarted. */
  private static void write(
      AwsObjectStore store, String prefix, AtomicBoolean crashed, Queue<String> acknowledged) {
    for (int n = 0; !crashed.get(); n++) {
      String key = prefix + n;
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      if (call(store, new ObjectRequest.Create(key, bytes)) instanceof ObjectResult.Stored) {
        acknowledged.add(key);
      } else {
        // Back off, because requests fail immediately while Ceph is down.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    }
  }
}
