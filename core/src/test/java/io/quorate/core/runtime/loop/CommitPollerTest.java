// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CommitPollerTest {
  /** Returns the milliseconds of the polls, given the awaited slot in each millisecond. */
  private static List<Long> polls(LongUnaryOperator awaitedSlot) {
    var poller = new CommitPoller();
    return LongStream.range(0, 1000)
        .peek(_ -> poller.onPersisted())
        .filter(millis -> poller.takePoll(awaitedSlot.applyAsLong(millis), millis * 1_000_000))
        .boxed()
        .toList();
  }

  @Test
  void entryThatIsNeverCommittedCausesFewPolls() {
    assertThat(polls(_ -> 7)).containsExactly(2L, 6L, 14L, 30L);
  }

  @Test
  void pollsEndWithTheCommit() {
    assertThat(polls(millis -> millis < 4 ? 7 : 0)).containsExactly(2L);
  }

  @Test
  void entryAfterAPolledEntryCausesAnExtraPollAsSoonAsItIsStored() {
    assertThat(polls(millis -> millis < 3 ? 7 : millis >= 10 && millis < 14 ? 8 : 0))
        .containsExactly(2L, 11L, 12L);
  }

  @Test
  void steadyEntriesEndTheEarlyPolls() {
    assertThat(polls(millis -> millis < 3 ? 7 : millis < 10 ? 0 : millis / 2 + 3))
        .containsExactly(2L, 11L);
  }

  @Test
  void steadyEntriesNeedNoPolls() {
    assertThat(polls(millis -> millis + 1)).isEmpty();
  }
}
