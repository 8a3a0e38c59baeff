// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ResultHashHistoryTest {
  @Test
  void samplesMatchReferenceModel() {
    Random random = new Random(36);
    int[] sums = new int[2 * ResultHashHistory.RECENT_COMMANDS];
    ResultHistoryFixture run = new ResultHistoryFixture();
    int origin = 0;
    for (int index = 0, step = 0; index < sums.length - 2000; step++) {
      int[] hashes = random.ints(1 + random.nextInt(2000)).toArray();
      run.apply(hashes);
      for (int hash : hashes) {
        sums[index + 1] = sums[index] + hash;
        index++;
      }
      if (step == 3 || step == 40) {
        run.history.restart(run.history.last());
        origin = index;
      } else if (random.nextInt(50) == 0) {
        run.history.pin();
      }
      int from = origin + random.nextInt(index - origin + 1);
      int to = from + random.nextInt(index - from + 1);

      List<ResultHashSample> samples = run.history.sample(from, to, 32);

      assertThat(samples.size()).isLessThan(40);
      assertThat(samples.stream().map(ResultHashSample::index).toList()).isSorted();
      for (ResultHashSample sample : samples) {
        assertThat(sample.index()).isBetween((long) origin, (long) to);
        assertThat(sample.sum()).isEqualTo(sums[(int) sample.index()]);
      }
      if (from > origin && index - from < ResultHashHistory.RECENT_COMMANDS) {
        assertThat(samples.get(0).index()).isEqualTo(from);
        assertThat(samples.get(samples.size() - 1).index()).isEqualTo(to);
      }
    }
  }

  @Test
  void findsTheRangeOfTheFirstDifference() {
    Random random = new Random(36);
    for (int i = 0; i < 50; i++) {
      int[] hashes = random.ints(1 + random.nextInt(500)).toArray();
      int[] changed = Arrays.copyOf(hashes, hashes.length);
      int wrong = 1 + random.nextInt(hashes.length);
      changed[wrong - 1]++;
      ResultHistoryFixture own = new ResultHistoryFixture();
      ResultHistoryFixture other = new ResultHistoryFixture();
      own.apply(hashes);
      other.apply(changed);

      List<ResultHashSample> samples = other.history.sample(0, hashes.length, 32);

      Divergence found = Objects.requireNonNull(own.history.compare(samples, 0).difference());
      assertThat((long) wrong).isBetween(found.after() + 1, found.through());
      assertThat(own.history.compare(samples, found.through()).difference()).isNull();
    }
  }

  @Test
  void runsWithDifferentOriginsAgree() {
    ResultHistoryFixture full = new ResultHistoryFixture();
    ResultHistoryFixture restored = new ResultHistoryFixture();
    full.apply(5, 6);
    restored.history.restart(full.history.last());
    full.apply(7, 8);
    restored.apply(7, 8);

    assertThat(restored.history.compare(full.history.sample(0, 4, 32), 0))
        .isEqualTo(new ResultHashHistory.Comparison(2, 4, null));
  }

  @Test
  void restartsAfterIndexGap() {
    ResultHistoryFixture run = new ResultHistoryFixture();
    run.apply(5, 6);

    run.history.append(run.entry(2, 7_000_001, 1), new int[] {9}, StateDigest.NONE);

    assertThat(run.history.origin()).isEqualTo(7_000_000);
    assertThat(run.history.sample(0, Long.MAX_VALUE, 32))
        .containsExactly(new ResultHashSample(7_000_000, 11), new ResultHashSample(7_000_001, 20));
  }
}
