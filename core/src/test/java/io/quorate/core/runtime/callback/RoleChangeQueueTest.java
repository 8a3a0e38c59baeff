// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.api.RoleChange;
import io.quorate.core.runtime.ProcessResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class RoleChangeQueueTest {
  private static final int CHANGES = 1000;

  @Test
  void dropsOldestChangesForSlowListener() throws InterruptedException {
    CountDownLatch first = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    CountDownLatch last = new CountDownLatch(1);
    List<Long> delivered = new ArrayList<>();
    RoleChangeQueue feed =
        new RoleChangeQueue(
            new ThreadCallbackScheduler(ProcessResources.SHARED),
            change -> {
              first.countDown();
              awaitUninterruptibly(go);
              delivered.add(change.epoch());
              if (change.epoch() == CHANGES) {
                last.countDown();
              }
            });
    feed.offer(change(1));
    first.await();
    for (int epoch = 2; epoch <= CHANGES; epoch++) {
      feed.offer(change(epoch));
    }
    go.countDown();
    last.await();
    assertThat(delivered).isSorted().hasSizeLessThan(100).startsWith(1L).endsWith((long) CHANGES);
  }

  @Test
  void roleChangeDoesNotWaitBehindLeaderTasksOfOtherGroups() throws InterruptedException {
    CountDownLatch delivered = new CountDownLatch(1);
    CountDownLatch ranFirst = new CountDownLatch(1_000);
    CallbackGroup tasks =
        new CallbackGroup(new ThreadCallbackScheduler(ProcessResources.SHARED).forLeaderTasks());
    for (int i = 0; i < 2_000; i++) {
      tasks.execute(() -> {
        if (delivered.getCount() > 0) {
          ranFirst.countDown();
          LockSupport.parkNanos(30_000_000); // Too short for the pool to replace the thread.
        }
      });
    }
    new RoleChangeQueue(
            new ThreadCallbackScheduler(ProcessResources.SHARED), change -> delivered.countDown())
        .offer(change(1));
    delivered.await();
    assertThat(ranFirst.getCount()).isPositive();
  }

  private static RoleChange change(long epoch) {
    return new RoleChange(Role.FOLLOWER, epoch, Optional.empty(), "test");
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
