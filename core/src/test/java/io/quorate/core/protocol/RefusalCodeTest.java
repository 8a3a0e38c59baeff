// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RefusalCodeTest {
  @Test
  void findsEveryCodeByItsNumber() {
    for (RefusalCode code : RefusalCode.values()) {
      assertThat(RefusalCode.ofNumber(code.number())).isSameAs(code);
    }
  }

  @Test
  void unknownNumberIsIndeterminate() {
    assertThat(RefusalCode.ofNumber(999)).isSameAs(RefusalCode.INDETERMINATE);
  }
}
