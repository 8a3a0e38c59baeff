// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateMachineNamesTest {
  static class Shop {}

  static class Shop_Subclass extends Shop {}

  static final class Shop_Subclass_ClientProxy extends Shop_Subclass {}

  static final class Shop_ClientProxy {}

  static final class ShopWithDiscounts extends Shop {}

  @Test
  void onlyAGeneratedSubclassTakesTheNameOfItsParent() {
    assertThat(StateMachineNames.of(Shop_Subclass.class)).isEqualTo(Shop.class.getName());
    assertThat(StateMachineNames.of(Shop_Subclass_ClientProxy.class))
        .isEqualTo(Shop.class.getName());
    assertThat(StateMachineNames.of(Shop_ClientProxy.class)).endsWith("$Shop_ClientProxy");
    assertThat(StateMachineNames.of(ShopWithDiscounts.class)).endsWith("$ShopWithDiscounts");
  }

  @Test
  void theNameOfAHiddenClassHasNoAddress() throws IOException, IllegalAccessException {
    Class<?> hidden;
    try (InputStream in = getClass().getResourceAsStream("StateMachineNamesTest$Shop.class")) {
      byte[] bytes = Objects.requireNonNull(in).readAllBytes();
      hidden = MethodHandles.lookup().defineHiddenClass(bytes, false).lookupClass();
    }

    assertThat(StateMachineNames.of(hidden)).isEqualTo(Shop.class.getName());
    assertThat(StateMachineNames.matches(hidden.getName(), Shop.class.getName())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "$$EnhancerByGuice$$1a2b3c",
        "$$EnhancerByGuice$$1a2b3c/0x00007f5c00a01000",
        "$$EnhancerByCGLIB$$9f3e",
        "$$EnhancerBySpringCGLIB$$9f3e",
        "$$SpringCGLIB$$0",
        "$$EnhancerByGuice$$1$$SpringCGLIB$$0",
        "$ByteBuddy$Xy12abCD",
        "$MockitoMock$Xy12abCD",
        "_Subclass",
        "_ClientProxy"
      })
  void aStoredGeneratedNameMatchesOnlyItsOwnClass(String suffix) {
    assertThat(StateMachineNames.matches("a.Shop" + suffix, "a.Shop")).isTrue();
    assertThat(StateMachineNames.matches("a.Shop" + suffix, "a.Sho")).isFalse();
    assertThat(StateMachineNames.matches("a.Bank" + suffix, "a.Shop")).isFalse();
    assertThat(StateMachineNames.matches("a.Shop$Inner" + suffix, "a.Shop")).isFalse();
  }
}
