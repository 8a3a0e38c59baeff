// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static io.quorate.it.plain.PlainClient.assertStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.coordination.Holder;
import io.quorate.grpc.proto.AcquireLockRequest;
import io.quorate.grpc.proto.LockClaim;
import io.quorate.grpc.proto.LocksGrpc;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class PlainLocksTest {
  @Test
  void sharesLocksWithJavaClients(@TempDir Path directory) throws InterruptedException {
    try (var cluster = new LocalCluster(directory, "raft", 1, CoordinationStateMachine::new);
        var client = PlainClient.to(cluster.start("n1"));
        var java = Coordination.of(cluster.node("n1").log())) {
      var locks = LocksGrpc.newBlockingStub(client.channel());
      var claim = LockClaim.newBuilder().setLock("job").setClaim(new UUID(1, 2).toString()).build();
      var request =
          AcquireLockRequest.newBuilder()
              .setLock("job")
              .setClaim(claim.getClaim())
              .setOwner("ann")
              .setLeaseMillis(300_000)
              .setWait(true);
      var first = java.lock("job").withLease(Duration.ofMinutes(5)).acquire();
      assertThat(locks.acquire(request.build()).getToken()).isZero();
      first.close();
      long token = locks.acquire(request.build()).getToken();
      assertThat(java.lock("job").holder()).contains(new Holder("ann", token));
      assertThat(locks.renew(claim).getToken()).isEqualTo(token);

      // The same claim on a second lock must still expire after the first is released.
      locks.acquire(request.clone().setLock("other").setLeaseMillis(1000).build());
      locks.release(claim);
      assertThat(locks.renew(claim).getToken()).isZero();
      java.lock("other").acquire().close();

      assertStatus(
          Code.INVALID_ARGUMENT,
          "UUID",
          () -> locks.acquire(request.clone().setClaim("me").build()));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "owner",
          () -> locks.acquire(request.clone().clearOwner().build()));
      assertStatus(
          Code.INVALID_ARGUMENT,
          "5 minutes",
          () -> locks.acquire(request.setLeaseMillis(-1).build()));
    }
  }
}
