// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.docs.DocumentationFiles;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies by simulation the minimum numbers of live replicas listed in {@code
 * docs/learning/protocol-differences.md}.
 */
@Tag("full")
class FaultToleranceTableTest {

  private static final Pattern HEAD = Pattern.compile("(?m)^\\| replicas \\| (.+) \\|$");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+) \\| ([\\d |]+) \\|$");

  /** A duration that exceeds every election and step-down timeout. */
  private static final Duration LONG = Duration.ofSeconds(10);

  /** The number of live replicas that a backend needs for a given group size. */
  record QuorumRequirement(String backend, int replicas, int needed) {}

  static Stream<QuorumRequirement> cells() {
    String page = DocumentationFiles.read("docs/learning/protocol-differences.md");
    MatchResult head = HEAD.matcher(page).results().findFirst().orElseThrow();
    List<String> backends = List.of(head.group(1).toLowerCase(Locale.ROOT).split(" \\| "));
    List<QuorumRequirement> cells =
        ROW.matcher(page)
            .results()
            .flatMap(row -> {
              String[] needed = row.group(2).split(" \\| ");
              return Stream.iterate(0, i -> i < needed.length, i -> i + 1)
                  .map(i ->
                      new QuorumRequirement(
                          backends.get(i),
                          Integer.parseInt(row.group(1)),
                          Integer.parseInt(needed[i])));
            })
            .toList();
    assertThat(cells).hasSize(20);
    return cells.stream();
  }

  @ParameterizedTest
  @MethodSource("cells")
  void documentedReplicaCountIsNecessaryAndSufficient(QuorumRequirement cell) {
    Scenario s =
        Scenario.of(Backends.simulated(cell.backend()).ordinarily()).nodes(cell.replicas()).start();
    s.await(s.client(1).put(1, 10));
    List<SimNode> nodes = s.cluster().nodes();
    nodes.subList(cell.needed(), nodes.size()).forEach(s::crash);
    Pending enough = s.client(1).put(1, 11);
    s.until(enough::succeeded, Duration.ofSeconds(30), cell + " commits a write");
    if (cell.needed() > 1) {
      s.crash(nodes.get(cell.needed() - 1));
      s.run(Duration.ofSeconds(1));
      Pending tooFew = s.client(2).put(1, 12);
      s.run(LONG);
      assertThat(tooFew.succeeded())
          .as("a write commits with one replica fewer than %s", cell)
          .isFalse();
    }
  }
}
