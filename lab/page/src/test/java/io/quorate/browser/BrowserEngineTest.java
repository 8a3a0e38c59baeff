// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.rule.Rule;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the simulator gives the same results in Chromium as on the JVM. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(DisabledRuleRunner.LOCK)
class BrowserEngineTest {
  private static final int SEEDS = Integer.getInteger("lab.seeds", 3);

  private LabPage page;

  @BeforeAll
  void start() throws Exception {
    page = new LabPage();
    page.chromium.setViewport(1440, 900, false);
    page.navigateTo("#sandbox");
    page.chromium.evaluate(
        """
        window.connect = file => {
          const worker = new Worker(file);
          return (call, ...args) => new Promise(resolve => {
            worker.onmessage = ({data}) => resolve(data.answer ?? data.failure);
            worker.postMessage({id: 1, call, args});
          });
        };
        window.call = connect('worker.js');
        """);
  }

  @AfterAll
  void stop() throws Exception {
    if (page != null) {
      page.close();
    }
  }

  @Test
  void theSameSeedGivesTheSameTraceAsOnTheJvm() throws Exception {
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      for (int seed = 42; seed < 42 + SEEDS; seed++) {
        String inBrowser =
            page.chromium.evaluate("call('seed', '" + protocol + "', " + seed + ", 10)").asText();
        assertThat(inBrowser)
            .as(protocol + " " + seed)
            .isEqualTo(SeedRunner.run(protocol, seed, 10));
      }
    }
  }

  @Test
  void javaScriptFallbackMatchesJvm() throws Exception {
    page.chromium.evaluate("window.callPlain = connect('worker.js?plain')");
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      String inBrowser =
          page.chromium.evaluate("callPlain('seed', '" + protocol + "', 7, 3)").asText();
      assertThat(inBrowser).as(protocol).isEqualTo(SeedRunner.run(protocol, 7, 3));
    }
  }

  @Test
  void collectionsMatchJvm() throws Exception {
    for (String kind : List.of("map", "set", "deque")) {
      for (int seed = 0; seed < 100; seed++) {
        String inBrowser =
            page.chromium.evaluate("call('collections', '" + kind + "', " + seed + ")").asText();
        assertThat(inBrowser).as(kind + " " + seed).isEqualTo(CollectionsFuzzer.run(kind, seed));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void disabledRuleCausesSameViolationAsOnJvm(Rule rule) throws Exception {
    String protocol = rule.protocols().get(0);
    String scenario = DisabledRuleRunner.scenario(rule);
    String without = "# without: " + rule.word() + "\n" + scenario;

    assertThat(check(protocol, without))
        .contains("\"option\":\" --without " + rule.word() + "\"")
        .contains("\"hash\":\"" + DisabledRuleRunner.hash(rule) + "\"")
        .doesNotContain("\"failure\":null");
    assertThat(check(protocol, scenario)).contains("\"option\":\"\"", "\"failure\":null");

    page.navigateTo(LabPage.linkTo(without));
    page.seek(300_000);
    assertThat(page.text(".broken")).startsWith("Safety violation");
    assertThat(page.text("#without")).contains(rule.heading());
    assertThat(page.chromium.errors()).isEmpty();
  }

  @Test
  void editorShowsTheTraceHashesOfTheCommandLine() throws Exception {
    Lesson lesson = BuiltInLessons.lesson("cost");
    page.navigateTo("#lesson=cost");
    page.openTab("editor");
    page.press("#check");
    page.awaitText("#report", "gives trace");

    for (String protocol : lesson.protocols()) {
      Simulation simulation = Simulation.of(SeedRunner.backend(protocol));
      assertThat(page.text("#report"))
          .contains(simulation.run(SimScript.parse(lesson.script())).hashText())
          .doesNotContain("fails");
    }
  }

  private String check(String protocol, String script) throws Exception {
    String text = JsonWriter.write(script);
    return page.chromium.evaluate("call('check', '" + protocol + "', " + text + ")").asText();
  }
}
