// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.FailureText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientErrorMapperTest {
  private enum Reason {
    SOLD_OUT,
    UNKNOWN_SHOW
  }

  private static ConsensusException received(String text) {
    return ClientErrorMapper.ofTicketRetry(Refusal.of(RefusalCode.COMMAND_FAILED, text));
  }

  @Test
  void rejectionKeepsItsReasonWhenTheMessageIsTruncated() {
    var thrown = new CommandRejected(Reason.SOLD_OUT, "a: b".repeat(100));

    var rejected = (CommandRejected) received(FailureText.encode(thrown));

    assertThat(rejected).hasMessage("a: b".repeat(64));
    assertThat(rejected.reason(Reason.class)).contains(Reason.SOLD_OUT);
    assertThat(rejected.is(Reason.UNKNOWN_SHOW)).isFalse();
  }

  @Test
  void reasonOfALaterVersionKeepsItsName() {
    var rejected = (CommandRejected) received("rejected with TOO_LATE: ");

    assertThat(rejected.reason()).isEqualTo("TOO_LATE");
    assertThat(rejected.reason(Reason.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.lang.IllegalStateException: rejected with A: b",
        "the state machine returned null",
        "rejected with ",
        "rejected with : b"
      })
  void otherFailuresAreNotRejections(String text) {
    assertThat(received(text)).isExactlyInstanceOf(CommandFailed.class).hasMessage(text);
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_READY, UNAVAILABLE",
    "SWITCHING, UNAVAILABLE",
    "INDETERMINATE, UNAVAILABLE",
    "UNSUPPORTED, UNSUPPORTED",
    "NOT_AUTHORIZED, NOT_AUTHORIZED",
    "MALFORMED_COMMAND, MALFORMED_COMMAND",
    "VERSION_NOT_ACTIVE, VERSION_NOT_ACTIVE"
  })
  void refusalHasATypedReason(RefusalCode code, ReadRefused.Reason reason) {
    var refused = (ReadRefused) ClientErrorMapper.ofRead(Refusal.of(code, "why"));

    assertThat(refused.reason()).isEqualTo(reason);
  }
}
