// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SessionSlotsTest {
  @Test
  void sessionsShareASlotModulo256AsTheWireFormatRequires() {
    SessionSlots<Nonce> table = new SessionSlots<>();
    for (long session = 0; session < 256; session++) {
      assertThat(table.get(session)).isNull();
      table.set(session, new Nonce(session, 1));
    }

    for (long session = -256; session < 512; session++) {
      assertThat(table.get(session)).isEqualTo(new Nonce(Math.floorMod(session, 256), 1));
    }
    table.set(Long.MIN_VALUE + 17, null);
    assertThat(table.get(17)).isNull();
  }
}
