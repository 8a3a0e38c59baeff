// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static io.quorate.samples.eventlog.EventLog.PAGE_BYTES_MAX;
import static io.quorate.samples.eventlog.EventLog.PAGE_RECORDS_MAX;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.api.error.CommandRejected;
import io.quorate.samples.eventlog.proto.Append;
import io.quorate.samples.eventlog.proto.Command;
import io.quorate.samples.eventlog.proto.Read;
import io.quorate.samples.eventlog.proto.Trim;
import io.quorate.sim.machine.TestContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the state machine without replication. */
final class EventLogTest {
  private static final ByteString RECORD = ByteString.copyFromUtf8("record");

  @AutoClose private final EventLog log;

  EventLogTest(@TempDir Path directory) {
    log = new EventLog(directory);
  }

  @Test
  void readAndTrimStopAtTheRecordLimit() {
    apply(append(nCopies(PAGE_RECORDS_MAX, RECORD)));
    apply(append(List.of(ByteString.EMPTY)));

    assertThat(read(0)).hasSize(PAGE_RECORDS_MAX);
    assertThat(read(PAGE_RECORDS_MAX)).containsExactly(ByteString.EMPTY);
    assertThat(apply(trim(PAGE_RECORDS_MAX + 1))).isEqualTo(PAGE_RECORDS_MAX);
  }

  @Test
  void readAndTrimStopAtTheByteLimitButAlwaysAdvance() {
    ByteString half = ByteString.copyFrom(new byte[PAGE_BYTES_MAX / 2]);
    ByteString oversized = ByteString.copyFrom(new byte[PAGE_BYTES_MAX + 1]);
    apply(append(List.of(half, half, oversized, RECORD)));

    assertThat(List.of(read(0).size(), read(2).size())).containsExactly(2, 1);
    assertThat(List.of(apply(trim(4)), apply(trim(4)), apply(trim(4)))).containsExactly(2L, 3L, 4L);
  }

  @Test
  void trimDeletesTheRecordsAndNeverMovesBack() {
    apply(append(nCopies(3, RECORD)));

    assertThat(apply(trim(2))).isEqualTo(2);
    assertThat(apply(trim(1))).isEqualTo(2);

    List<byte[]> keys = new ArrayList<>();
    log.state().scan(new byte[0], (key, _) -> keys.add(key));
    assertThat(keys).as("the bounds and one record").hasSize(2);
  }

  @Test
  void onlyTrimIsAcceptedOnFullDisks() {
    assertThat(log.frees(log.commands().encode(trim(1)))).isTrue();
    assertThat(log.frees(log.commands().encode(append(List.of(RECORD))))).isFalse();
  }

  @Test
  void rejectsBadInput() {
    apply(append(nCopies(3, RECORD)));
    apply(trim(1));

    assertRejected(
        () -> apply(Command.getDefaultInstance()),
        "INVALID: the command is empty. Set append or trim");
    assertRejected(
        () -> apply(append(List.of())), "INVALID: an append must have 1 to 1000 records, was 0");
    assertRejected(
        () -> apply(append(nCopies(PAGE_RECORDS_MAX + 1, RECORD))),
        "INVALID: an append must have 1 to 1000 records, was 1001");
    assertRejected(() -> apply(trim(-1)), "INVALID: a position must not be negative, was -1");
    assertRejected(() -> read(-1), "INVALID: a position must not be negative, was -1");
    assertRejected(() -> read(0), "TRIMMED: position 0 has been trimmed. The log starts at 1");
    assertRejected(
        () -> read(4), "BEYOND_END: position 4 is beyond the end of the log, which is 3");
    assertRejected(
        () -> apply(trim(4)), "BEYOND_END: position 4 is beyond the end of the log, which is 3");
    assertThat(read(1)).hasSize(2);
  }

  private static void assertRejected(ThrowingCallable call, String error) {
    assertThatThrownBy(call)
        .isInstanceOf(CommandRejected.class)
        .extracting(Throwable::getLocalizedMessage)
        .isEqualTo(error);
  }

  /** Applies a command, and returns the start of the log. */
  private long apply(Command command) {
    return log.applyTyped(command, new TestContext()).getBounds().getStart();
  }

  private List<ByteString> read(long from) {
    return log.queryTyped(Read.newBuilder().setFrom(from).build()).getRecordsList();
  }

  private static Command append(List<ByteString> records) {
    return Command.newBuilder().setAppend(Append.newBuilder().addAllRecords(records)).build();
  }

  private static Command trim(long before) {
    return Command.newBuilder().setTrim(Trim.newBuilder().setBefore(before)).build();
  }
}
