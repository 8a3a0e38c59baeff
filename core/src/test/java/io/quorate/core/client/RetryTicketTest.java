// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.api.SessionOptions.Order;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/**
 * Tests the retry ticket format. Applications persist tickets, so later releases must be able to
 * read them.
 */
class RetryTicketTest {
  private static final RetryTicket TICKET =
      new RetryTicket(
          new OpenSessionCommand(new Nonce(1, -1), Order.NONE, 1_000_000_000),
          7,
          3,
          2,
          new byte[] {42});

  @Test
  void encodingMatchesGoldenBytes() {
    String hex =
        "71746b01"
            + "3b85b51b"
            + "0102000000000000"
            + "0100000000000000ffffffffffffffff"
            + "00ca9a3b00000000"
            + "0700000000000000"
            + "0300000000000000"
            + "0200000000000000"
            + "2a";
    assertThat(HexFormat.of().formatHex(TICKET.encode())).isEqualTo(hex);
    RetryTicket again = RetryTicket.decode(HexFormat.of().parseHex(hex));
    assertThat(again).usingRecursiveComparison().isEqualTo(TICKET);
  }

  @Test
  void rejectsInvalidTickets() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RetryTicket.decode(new byte[] {42}))
        .withMessage("invalid retry ticket (1 bytes)");
    byte[] damaged = TICKET.encode();
    damaged[64]++;
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RetryTicket.decode(damaged))
        .withMessageContaining("damaged");
  }
}
