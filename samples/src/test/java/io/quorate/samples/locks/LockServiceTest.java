// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.StateMachineHarness;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LockServiceTest {
  private final StateMachineHarness service = new StateMachineHarness(new LockService());

  private long acquire() {
    return service.apply(new Command.Acquire("lock", 1000), Long.class);
  }

  @Test
  void aLockHasOneHolderAtATime() {
    long first = acquire();
    assertThat(first).isPositive();
    assertThat(acquire()).isZero();
    assertThat(service.apply(new Command.Release("lock", first), Long.class)).isEqualTo(first);
    assertThat(service.timers()).isEmpty();
    assertThat(acquire()).isGreaterThan(first);
  }

  @Test
  void leaseExpiresUnlessRenewed() {
    long first = acquire();
    service.advanceTime(Duration.ofMillis(999));
    assertThat(service.apply(new Command.Renew("lock", first, 1000), Long.class)).isEqualTo(first);
    service.advanceTime(Duration.ofMillis(999));
    assertThat(acquire()).isZero();
    service.advanceTime(Duration.ofMillis(1));
    long second = acquire();
    assertThat(second).isGreaterThan(first);
    assertThat(service.apply(new Command.Renew("lock", first, 1000), Long.class)).isZero();
    assertThat(service.apply(new Command.Release("lock", first), Long.class)).isZero();
    assertThat(acquire()).as("the second holder still has the lock").isZero();
  }

  @Test
  void leasesSurviveInASnapshot() throws IOException {
    acquire();
    service.restart();
    assertThat(acquire()).isZero();
  }
}
