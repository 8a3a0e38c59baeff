// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.statemachine.StateMachine;
import org.junit.jupiter.api.Test;

final class InjectableComponentTest {
  private static QuorateModule unboundHandler() {
    return QuorateModule.builder(QuorateConfig.builder(), "n1")
        .stateMachine(StateMachine.class)
        .effect("mail", EffectHandler.class)
        .build();
  }

  @Test
  void wiringErrorPointsToTheBuilderCall() {
    assertThatThrownBy(() -> Guice.createInjector(unboundHandler()))
        .hasMessageContaining("unboundHandler(InjectableComponentTest.java:")
        .hasMessageNotContaining("InjectableComponent.java");
  }
}
