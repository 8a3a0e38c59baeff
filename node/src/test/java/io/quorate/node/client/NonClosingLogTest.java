// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.Closed;
import io.quorate.api.error.Indeterminate;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NonClosingLogTest {
  @Test
  void ticketIsIndeterminateWhileReplicaIsNotRunning() {
    NonClosingLog log =
        new NonClosingLog(() -> {
          throw new Closed("replica n1 is not running");
        });
    assertThat(log.repeat(new byte[0]).exceptionNow()).isInstanceOf(Indeterminate.class);
  }

  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.ofEntries(
          Map.entry(SessionOptions.class, SessionOptions.DEFAULT),
          Map.entry(ReadConsistency.class, ReadConsistency.LINEARIZABLE),
          Map.entry(Duration.class, Duration.ofSeconds(3)),
          Map.entry(byte[].class, new byte[] {1}),
          Map.entry(long.class, 5L),
          Map.entry(int.class, 7));

  static Stream<Method> methods() {
    return Stream.of(ReplicatedLog.class.getMethods());
  }

  @ParameterizedTest
  @MethodSource("methods")
  void forwardsEveryMethodExceptClose(Method method) throws ReflectiveOperationException {
    List<List<Object>> calls = new ArrayList<>();
    ReplicatedLog target =
        (ReplicatedLog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (proxy, called, given) -> {
                  calls.add(List.of(called, given == null ? List.of() : Arrays.asList(given)));
                  return null;
                });
    Object[] arguments = Stream.of(method.getParameterTypes()).map(ARGUMENTS::get).toArray();

    method.invoke(NonClosingLog.of(target), arguments);

    if (method.getName().equals("close")) {
      assertThat(calls).isEmpty();
    } else {
      assertThat(calls).containsExactly(List.of(method, Arrays.asList(arguments)));
    }
  }
}
