// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets Aeron's polling threads sleep while another contender has its turn. They still wake often
 * enough for heartbeats. During Aeron's own turn, its default idle strategies apply unchanged.
 */
final class IdleGate {
  private static final long SLEEP_MILLIS = 50;

  private volatile CountDownLatch open = new CountDownLatch(0);

  void setClosed(boolean closed) {
    CountDownLatch previous = open;
    open = new CountDownLatch(closed ? 1 : 0);
    previous.countDown();
  }

  Supplier<IdleStrategy> around(Supplier<IdleStrategy> usual) {
    return () -> new Gated(usual.get());
  }

  private final class Gated implements IdleStrategy {
    private final IdleStrategy usual;

    Gated(IdleStrategy usual) {
      this.usual = usual;
    }

    @Override
    public void idle(int workCount) {
      if (workCount > 0) {
        reset();
      } else {
        idle();
      }
    }

    @Override
    public void idle() {
      if (open.getCount() == 0) {
        usual.idle();
        return;
      }
      try {
        var _ = open.await(SLEEP_MILLIS, TimeUnit.MILLISECONDS);
        reset();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void reset() {
      usual.reset();
    }
  }
}
