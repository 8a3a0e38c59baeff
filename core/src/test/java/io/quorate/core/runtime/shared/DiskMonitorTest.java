// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Clock;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Now;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class DiskMonitorTest {
  @Test
  void commandNeedsSpaceIfFreesThrows() {
    var machine =
        (StateMachine)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, arguments) -> {
                  Thread.currentThread().interrupt();
                  throw new StackOverflowError("injected");
                });
    Clock clock = () -> new Now(0, 0);
    DiskMonitor disk = new DiskMonitor(null, machine, true, clock);
    disk.setRemoteFullReason("no quorum has space");

    assertThat(disk.refusalOf(SubmitRequest.of(CommandKind.SESSION, new byte[1]))).isNotNull();
    assertThat(Thread.interrupted()).isFalse();
  }
}
