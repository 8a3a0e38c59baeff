// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClientTimerTest {
  private record RecordingTask(int id, List<Integer> runs) implements ClientTimer.Task {
    @Override
    public long run(long nowNanos) {
      runs.add(id);
      return ClientTimer.NEVER;
    }

    @Override
    public void abort(String reason) {}
  }

  @Test
  void runsExactlyTheDueTasksInTheirOrder() {
    Random random = new Random(1);
    var timer = new ClientTimer(() -> {});
    List<ClientTimer.Entry> entries = new ArrayList<>();
    List<Integer> runs = new ArrayList<>();
    Map<Integer, Long> due = new TreeMap<>();

    for (long step = 0; step < 3000; step++) {
      long now = step;
      long time = now + random.nextInt(40);
      entries.add(timer.new Entry(new RecordingTask(entries.size(), runs)));
      assertThat(entries.getLast().start(time)).isNull();
      due.put(entries.size() - 1, time);

      int id = Math.max(0, entries.size() - 1 - random.nextInt(20));
      if (random.nextBoolean()) {
        assertThat(entries.get(id).stop()).isEqualTo(due.remove(id) != null);
      } else {
        entries.get(id).runBy(time);
        due.computeIfPresent(id, (_, earlier) -> Math.min(earlier, time));
      }
      if (random.nextInt(10) == 0) {
        List<Integer> expected =
            due.entrySet().stream()
                .filter(task -> task.getValue() <= now)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        runs.clear();
        timer.run(now);
        assertThat(runs).isEqualTo(expected);
        expected.forEach(task -> due.put(task, ClientTimer.NEVER));
      }
    }
    assertThat(timer.tasks()).hasSize(due.size());
  }
}
