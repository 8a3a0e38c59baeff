// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.log.Bytes;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Tests payload formats. The hex strings are golden data that every release must decode. */
class SessionPayloadsTest {

  @Test
  void openRequestMatchesFirstRelease() {
    var nonce = new Nonce(0x0102030405060708L, -2);
    var options = new SessionOptions(Order.NONE, Duration.ofSeconds(90));
    var request = new OpenSessionCommand(nonce, Order.NONE, Duration.ofSeconds(90).toNanos());
    String golden =
        "0102000000000000" + "0807060504030201" + "feffffffffffffff" + "00046bf414000000";
    assertThat(HexFormat.of().formatHex(request.encode())).isEqualTo(golden);
    // The flag that requests the group id uses a byte that earlier releases ignore.
    assertThat(HexFormat.of().formatHex(OpenSessionCommand.encodeRequest(nonce, options)))
        .isEqualTo("010201" + golden.substring(6));
    assertThat(OpenSessionCommand.decode(HexFormat.of().parseHex(golden))).isEqualTo(request);
  }

  @Test
  void rejectsMalformedOpenRequests() {
    byte[] good = new OpenSessionCommand(new Nonce(1, 2), Order.SUBMISSION, 5).encode();
    byte[] version = good.clone();
    version[0] = 2;
    byte[] order = good.clone();
    order[1] = 3;
    byte[] ttl = good.clone();
    Bytes.putLong(ttl, 24, 0);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenSessionCommand.decode(new byte[31]))
        .withMessageContaining("31 bytes");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenSessionCommand.decode(version))
        .withMessageContaining("format 2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenSessionCommand.decode(order))
        .withMessageContaining("ordering mode 3");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenSessionCommand.decode(ttl))
        .withMessageContaining("positive");
  }

  @Test
  void defaultExpiryIsFilledInBeforeLogging() {
    var nonce = new Nonce(1, 2);
    byte[] open = OpenSessionCommand.encodeRequest(nonce, SessionOptions.DEFAULT);
    byte[] framed = new byte[3 + OpenSessionCommand.BYTES];
    System.arraycopy(open, 0, framed, 3, open.length);
    assertThat(OpenSessionCommand.usesDefaultExpiry(framed, 3, open.length)).isTrue();
    assertThatIllegalArgumentException().isThrownBy(() -> OpenSessionCommand.decode(open));
    byte[] decided = OpenSessionCommand.withExpiry(framed, 3, 77);
    assertThat(OpenSessionCommand.decode(decided))
        .isEqualTo(new OpenSessionCommand(nonce, Order.SUBMISSION, 77));
    assertThat(OpenSessionCommand.usesDefaultExpiry(decided, 0, decided.length)).isFalse();
    assertThat(OpenSessionCommand.usesDefaultExpiry(new byte[31], 0, 31)).isFalse();
  }

  @Test
  void openResultContainsIdAndExpiry() {
    byte[] result = OpenSessionCommand.encodeResult(258, 3);
    assertThat(result).containsExactly(2, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0);
    assertThat(OpenSessionCommand.decodeResult(result))
        .isEqualTo(new OpenSessionCommand.OpenResult(258, 3));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenSessionCommand.decodeResult(new byte[7]));
  }

  @Test
  void keepAliveListsIds() {
    byte[] payload = KeepAliveCommand.encode(new long[] {5, 6, 7}, 2);
    assertThat(payload).hasSize(16);
    assertThat(KeepAliveCommand.decode(payload)).containsExactly(5, 6);
    assertThatIllegalArgumentException().isThrownBy(() -> KeepAliveCommand.decode(new byte[9]));
  }

  @Test
  void expiryCommandContainsCutoff() {
    assertThat(ExpireSessionsCommand.decode(ExpireSessionsCommand.encode(-77))).isEqualTo(-77);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ExpireSessionsCommand.decode(new byte[0]));
  }

  @Test
  void rejectsInvalidLimits() {
    assertThatThrownBy(() -> new SessionLimits(1, 0, 1, 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("inFlightMax");
    assertThat(SessionLimits.DEFAULT.inFlightMax()).isEqualTo(1_024);
  }

  @Test
  void sessionEncodingMatchesFirstRelease() {
    var table = new SessionTable(new SessionLimits(10, 16, 520, 1_000));
    table.renewAll(5);
    table.open(new OpenSessionCommand(new Nonce(1, 2), Order.SUBMISSION, 900), 4, 3, 1_000);
    table.begin(4, 1, 1, 1_001);
    table.recordResult(5, 3, new byte[] {9, 8});
    table.begin(4, 2, 1, 1_002);
    table.recordFailure(6, 3, "no");
    table.begin(4, 3, 1, 1_003);
    table.recordResult(7, 3, new byte[10]);
    SessionTableSnapshot frozen = table.snapshot();
    String header =
        "0500000000000000" + "01000000" + "0a0000001000000008020000e8030000" + "00000000";
    String session =
        ("0400000000000000 0300000000000000 0100000000000000 0200000000000000"
                + "8403000000000000 eb03000000000000 0100000000000000 0300000000000000"
                + "01000000 03000000"
                + "0100000000000000 0500000000000000 0300000000000000 01000000 02000000 0908"
                + "0200000000000000 0600000000000000 0300000000000000 02000000 02000000 6e6f"
                + "0300000000000000 0700000000000000 0300000000000000 03000000 00000000")
            .replace(" ", "");
    assertThat(HexFormat.of().formatHex(frozen.header())).isEqualTo(header);
    assertThat(HexFormat.of().formatHex(frozen.encodeSession(0))).isEqualTo(session);
    SessionTable restored = SessionTable.ofHeader(HexFormat.of().parseHex(header));
    restored.load(HexFormat.of().parseHex(session));
    assertThat(restored.digest()).isEqualTo(table.digest());
  }

  @Test
  void rejectsTruncatedOrDuplicateSession() {
    var table = new SessionTable(SessionLimits.DEFAULT);
    table.open(new OpenSessionCommand(new Nonce(1, 2), Order.NONE, 900), 4, 3, 1_000);
    table.begin(4, 3, 2, 1_001);
    table.recordResult(5, 3, new byte[] {9, 8});
    SessionTableSnapshot frozen = table.snapshot();
    byte[] whole = frozen.encodeSession(0);
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      var restored = SessionTable.ofHeader(frozen.header());
      assertThatIllegalArgumentException().isThrownBy(() -> restored.load(part));
    }
    var twice = SessionTable.ofHeader(frozen.header());
    twice.load(whole);
    assertThatIllegalArgumentException().isThrownBy(() -> twice.load(whole));
  }
}
