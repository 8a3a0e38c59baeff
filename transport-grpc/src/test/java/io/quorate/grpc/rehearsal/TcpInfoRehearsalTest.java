// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fails with a release of gRPC that reads other counters, or none: then the rehearsal follows. */
final class TcpInfoRehearsalTest {
  @Test
  void callsWhatGrpcCallsWhenAConnectionEnds() throws ReflectiveOperationException {
    assertThat(TcpInfoRehearsal.play()).containsExactlyInAnyOrderElementsOf(calledByGrpc());
  }

  private static List<Method> calledByGrpc() throws ReflectiveOperationException {
    Field held =
        Class.forName("io.grpc.netty.shaded.io.grpc.netty.TcpMetrics")
            .getDeclaredField("epollInfo");
    held.setAccessible(true);
    Object info = held.get(null);
    List<Method> methods = new ArrayList<>();
    for (Field field : info == null ? new Field[0] : info.getClass().getDeclaredFields()) {
      field.setAccessible(true);
      if (field.get(info) instanceof Method method) {
        methods.add(method);
      }
    }
    return methods;
  }
}
