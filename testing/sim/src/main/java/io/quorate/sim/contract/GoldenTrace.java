// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.mutant.SourceTree;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.workload.KvClient.Pending;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Compares the traces of short scenarios with golden files, so that protocol changes show up in the
 * diff. The files are the resources {@code golden-trace*.txt} in the package of the test class.
 * Pass {@code -Dquorate.golden=write} to regenerate them.
 */
public interface GoldenTrace {
  /** The timeout for electing a new leader. */
  Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  /** Returns the backend under test, with default options. */
  SimBackend backend();

  @Test
  default void leaderCrashesAndRestarts() throws IOException {
    TraceRecorder recorder = new TraceRecorder();
    Scenario s = Scenario.of(backend()).start();
    s.untilEqual();
    recorder.endSection("Three replicas start", s);
    SimNode leader = s.leader();
    s.await(s.client(1).put(1, 1));
    s.untilEqual();
    recorder.endSection("A client writes", s);
    s.crash(leader);
    s.untilAnotherLeads(ELECTION_TIMEOUT, leader);
    s.await(s.client(1).put(1, 2));
    recorder.endSection("The leader crashes, and the client writes again", s);
    s.restart(leader);
    s.untilEqual();
    recorder.endSection("The old leader restarts", s);
    s.check();
    compare("golden-trace.txt", recorder);
  }

  @Test
  default void leaderIsPartitionedWithUncommittedCommand() throws IOException {
    TraceRecorder recorder = new TraceRecorder();
    Scenario s = Scenario.of(backend()).start();
    s.await(s.client(1).put(1, 1));
    s.untilEqual();
    awaitHeartbeats(s);
    recorder.skip(s);
    SimNode old = s.leader();
    s.isolate(old);
    Pending write = s.client(1).put(1, 2);
    s.run(Duration.ofMillis(50));
    recorder.endSection("The leader is partitioned, and a client writes", s);
    s.untilAnotherLeads(ELECTION_TIMEOUT, old);
    s.await(write);
    recorder.endSection("Another replica becomes leader", s);
    s.heal();
    s.untilEqual();
    recorder.endSection("The partition heals", s);
    s.check();
    compare("golden-trace-partition.txt", recorder);
  }

  @Test
  default void lostDataIsRecovered() throws IOException {
    TraceRecorder recorder = new TraceRecorder();
    Scenario s = Scenario.of(backend()).start();
    s.puts(1, 3, 0);
    s.untilEqual();
    recorder.skip(s);
    injectDataLoss(s, recorder);
    s.check();
    compare("golden-trace-loss.txt", recorder);
  }

  /** Waits until the followers have heard from the leader, if the election does not imply that. */
  default void awaitHeartbeats(Scenario s) {}

  /**
   * Injects data loss that the protocol must tolerate. By default, a follower loses the tail of its
   * log. Backends without a log on disk override this method.
   */
  default void injectDataLoss(Scenario s, TraceRecorder recorder) {
    s.happens("lose-tail " + s.follower(1).id() + " by 2 for 1ms");
    s.run(Duration.ofMillis(5));
    s.untilEqual();
    recorder.endSection("A follower restarts, and its disk has lost the last two entries", s);
  }

  private void compare(String file, TraceRecorder recorder) throws IOException {
    String actual = recorder.text.toString();
    if (System.getProperty("quorate.golden", "").equals("write")) {
      Files.writeString(goldenFilePath(file), actual);
      return;
    }
    assertThat(actual)
        .as("the trace must match %s. If the change is intended, pass -Dquorate.golden=write", file)
        .isEqualTo(readGoldenFile(file));
  }

  private String readGoldenFile(String file) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(file)) {
      return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the path of a golden file in the source tree. */
  private Path goldenFilePath(String file) {
    String test = "src/test/java/" + getClass().getName().replace('.', '/') + ".java";
    return SourceTree.moduleWith(test)
        .resolve("src/test/resources")
        .resolve(getClass().getPackageName().replace('.', '/'))
        .resolve(file);
  }

  /** Records the trace of a scenario in titled sections. */
  final class TraceRecorder {
    private static final Pattern VARIABLE_VALUES =
        Pattern.compile("(?<=Nanos=)\\d+|[0-9a-f]{16,}|-?\\d{9,}");

    private final StringBuilder text = new StringBuilder();
    private long lastRecorded;

    private TraceRecorder() {}

    /** Skips all trace lines so far. */
    private void skip(Scenario scenario) {
      lastRecorded = scenario.world().trace().lines().getLast().number();
    }

    /**
     * Appends the new trace lines as a section. Omits lines that differ only in their numbers, such
     * as heartbeats. Also omits times, hashes and message deliveries, which unrelated changes
     * affect.
     */
    public void endSection(String part, Scenario scenario) {
      List<TraceLine> lines = scenario.world().trace().lines();
      if (lines.getFirst().number() > lastRecorded + 1) {
        throw new AssertionError("the trace buffer overflowed while recording section: " + part);
      }
      text.append(text.isEmpty() ? "" : "\n").append("# ").append(part).append('\n');
      Set<String> known = new HashSet<>();
      for (TraceLine line : lines) {
        String full = line.what().toString().replaceFirst("^#\\d+ ", "");
        String what = VARIABLE_VALUES.matcher(full).replaceAll("…").strip();
        String where = line.peer() == null ? line.at() : line.at() + " -> " + line.peer();
        if (line.number() > lastRecorded
            && line.kind() != TraceKind.DELIVER
            && line.kind() != TraceKind.IGNORED
            && !("store".equals(line.peer()) && !what.contains("unclear"))
            && !what.startsWith("commit marker (not synced)")
            && known.add(where + what.replaceAll("\\d+", "#"))) {
          text.append(where).append(": ").append(what).append('\n');
        }
      }
      lastRecorded = lines.getLast().number();
    }
  }
}
