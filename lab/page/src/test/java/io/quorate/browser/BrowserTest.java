// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import com.sun.net.httpserver.SimpleFileServer.OutputLevel;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.rule.Rule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the page in Chromium, which must be on the PATH or named by {@code -Dchromium}. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserTest {
  private static final Path WEB = Path.of(System.getProperty("lab.web", "target/web"));
  private static final Path SHOTS = Path.of(System.getProperty("lab.shots", "target/screenshots"));
  private static final int SEEDS = Integer.getInteger("lab.seeds", 3);

  private HttpServer server;
  private ChromiumDriver chromium;
  private String address;

  @BeforeAll
  void start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = SimpleFileServer.createFileServer(any, WEB.toAbsolutePath(), OutputLevel.NONE);
    server.start();
    address = "http://localhost:" + server.getAddress().getPort() + "/";
    chromium = new ChromiumDriver();
  }

  @AfterAll
  void stop() throws Exception {
    if (chromium != null) {
      chromium.close();
    }
    server.stop(0);
  }

  private void open(String where) throws Exception {
    chromium.open(address + where);
    chromium.await("['ready', 'failed'].includes(document.body.dataset.state)");
  }

  private String text(String id) throws Exception {
    return chromium.evaluate("document.getElementById('" + id + "').textContent").asText();
  }

  private void worker(String file) throws Exception {
    chromium.setViewport(800, 600, false);
    open("index.html");
    chromium.evaluate("window.file = '" + file + "'");
    chromium.evaluate(
        """
        window.simulator = new Worker(file);
        window.call = (call, ...args) => new Promise(ok => {
          simulator.onmessage = ({data}) => ok(data.answer ?? data.failure);
          simulator.postMessage({id: 1, call, args});
        }); true
        """);
  }

  @Test
  void theSameSeedGivesTheSameTraceAsOnTheJvm() throws Exception {
    worker("worker.js");
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      for (int seed = 42; seed < 42 + SEEDS; seed++) {
        String inBrowser =
            chromium.evaluate("call('seed', '" + protocol + "', " + seed + ", 10)").asText();
        assertThat(inBrowser)
            .as(protocol + " " + seed)
            .isEqualTo(SeedRunner.run(protocol, seed, 10));
      }
    }
  }

  @Test
  void javaScriptFallbackMatchesJvm() throws Exception {
    worker("worker.js?plain");
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      String inBrowser = chromium.evaluate("call('seed', '" + protocol + "', 7, 3)").asText();
      assertThat(inBrowser).as(protocol).isEqualTo(SeedRunner.run(protocol, 7, 3));
    }
  }

  @Test
  void collectionsMatchJvm() throws Exception {
    worker("worker.js");
    for (String kind : List.of("map", "set", "deque")) {
      for (int seed = 0; seed < 100; seed++) {
        String inBrowser =
            chromium.evaluate("call('collections', '" + kind + "', " + seed + ")").asText();
        assertThat(inBrowser).as(kind + " " + seed).isEqualTo(CollectionsFuzzer.walk(kind, seed));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void disabledRuleCausesSameViolationAsOnJvm(Rule rule) throws Exception {
    worker("worker.js");
    String protocol = rule.protocols().get(0);
    String scenario = DisabledRuleRunner.scenario(rule);
    String without = "# without: " + rule.word() + "\n" + scenario;

    assertThat(check(protocol, without))
        .contains("\"option\":\" --without " + rule.word() + "\"")
        .contains("\"hash\":\"" + DisabledRuleRunner.hash(rule) + "\"")
        .doesNotContain("\"failure\":null");
    assertThat(check(protocol, scenario)).contains("\"option\":\"\"", "\"failure\":null");

    openScenario(without);
    seekToEnd();
    assertThat(textOf(".broken")).contains(rule.heading());
    chromium.screenshot(SHOTS.resolve("without-" + rule.word() + ".png"));
  }

  private void openScenario(String script) throws Exception {
    open(
        "index.html#story="
            + URLEncoder.encode(script, StandardCharsets.UTF_8).replace("+", "%20"));
  }

  private String textOf(String selector) throws Exception {
    return chromium.evaluate("document.querySelector('" + selector + "').textContent").asText();
  }

  /** Presses an action button at the given time, and waits for the modified scenario to load. */
  private void pressAction(int millis, String what) throws Exception {
    chromium.evaluate(
        "slider.value = " + millis + "; slider.oninput(); window.before = script.value");
    chromium.evaluate("document.querySelector('[data-what=\"" + what + "\"]').focus()");
    chromium.key("Enter", "Enter", 13);
    chromium.await("script.value !== before && document.body.dataset.state === 'ready'");
  }

  private String check(String protocol, String script) throws Exception {
    String text = JsonWriter.write(script);
    return chromium.evaluate("call('check', '" + protocol + "', " + text + ")").asText();
  }

  /** Uses the keyboard to re-enable the lesson's rule, and then to disable a different rule. */
  @Test
  void reenablingRuleRemovesViolation() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html#lesson=longest-wins");
    assertThat(text("without")).contains(Rule.LAST_TERM.heading(), Rule.LAST_TERM.instead());
    answer();
    assertThat(chromium.evaluate("document.querySelector('.broken').textContent").asText())
        .contains("without the committed", Rule.LAST_TERM.heading(), "docs/protocol/raft.md");

    chromium.evaluate("document.getElementById('restore').focus()");
    chromium.key("Enter", "Enter", 13);
    chromium.await(
        "document.body.dataset.state === 'ready' && !script.value.includes('# without')");
    answer();
    assertThat(chromium.evaluate("document.querySelector('.broken') === null").asBoolean())
        .isTrue();
    assertThat(chromium.evaluate("document.getElementById('without').hidden").asBoolean()).isTrue();

    chromium.evaluate("document.getElementById('rule').focus()");
    chromium.key("ArrowDown", "ArrowDown", 40);
    chromium.await("script.value.startsWith('# without: own-term\\n')");
    chromium.await("document.body.dataset.state === 'ready'");
    assertThat(text("without")).contains(Rule.OWN_TERM.heading());
  }

  /** Selects the first option and advances to the end of the question. */
  private void answer() throws Exception {
    seekToEnd();
    chromium.await("!document.getElementById('question').hidden");
    chromium.evaluate("document.querySelector('#options input').focus()");
    chromium.key(" ", "Space", 32);
    chromium.key("Enter", "Enter", 13);
    seekToEnd();
    chromium.await("document.querySelector('#verdict p') !== null");
  }

  /** Completes all lessons by keyboard, alternating screen widths and color schemes. */
  @Test
  void everyLessonCanBeCompleted() throws Exception {
    List<String> names = Files.readAllLines(WEB.resolve("lessons/list.txt"));
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      Lesson lesson = Lesson.parse(Files.readString(WEB.resolve("lessons/" + name + ".txt")));
      chromium.setViewport(i % 2 == 0 ? 1366 : 360, 900, i % 4 > 1);
      open("index.html#lesson=" + name);
      assertThat(text("title")).isEqualTo(lesson.title());
      for (int asked = 1; asked <= lesson.questions().size(); asked++) {
        seekToEnd();
        chromium.await("!document.getElementById('question').hidden");
        assertThat(text("ask")).isEqualTo(lesson.questions().get(asked - 1).text());
        chromium.screenshot(SHOTS.resolve(name + "-" + asked + "-asked.png"));
        chromium.evaluate("document.querySelector('#options input').focus()");
        chromium.key(" ", "Space", 32);
        chromium.key("Enter", "Enter", 13);
        seekToEnd();
        chromium.await("document.querySelectorAll('#verdict p').length === " + asked);
        assertThat(textOf("#verdict p:last-child"))
            .containsAnyOf("✓ Correct", "✕ Incorrect")
            .contains(lesson.questions().get(asked - 1).explanation());
        chromium.screenshot(SHOTS.resolve(name + "-" + asked + "-answered.png"));
      }
      assertThat(
              chromium.evaluate("document.documentElement.scrollWidth <= innerWidth").asBoolean())
          .as(name + " has no horizontal overflow")
          .isTrue();
    }
    assertThat(chromium.errors()).isEmpty();
  }

  /** Advances to the next question, or to the end of the current one if it has been answered. */
  private void seekToEnd() throws Exception {
    chromium.evaluate("document.getElementById('slider').focus()");
    chromium.key("End", "End", 35);
  }

  @Test
  void sharedLinkReproducesCommandLineTrace() throws Exception {
    String script = LessonTest.lesson("twice").script();
    chromium.setViewport(1366, 900, false);
    open("index.html#lesson=twice");
    String link =
        chromium.evaluate("document.getElementById('link').click(); location.hash").asText();
    open("index.html" + link);
    chromium.evaluate("document.getElementById('check').click()");
    chromium.await("document.querySelectorAll('#report p').length === 4");
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      String hash =
          Simulation.of(SeedRunner.backend(protocol)).run(SimScript.parse(script)).hashText();
      assertThat(text("report")).contains(hash);
    }
  }

  @Test
  void actionButtonForksScenario() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html#story=" + "seed%209%0Atime%201s%0Anodes%203");
    chromium.evaluate("document.getElementById('slider').value = 600; slider.oninput(); true");
    chromium.evaluate("document.querySelector('#actions button').click()");
    chromium.await("document.getElementById('script').value.includes('crash leader')");
    chromium.await("document.body.dataset.state === 'ready'");
    assertThat(text("title")).isEqualTo("Custom scenario");
  }

  /** Selects a message with the arrow keys and drops it with the keyboard. */
  @Test
  void droppedMessageIsAddedToScript() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html#story=" + "seed%209%0Atime%201s%0Anodes%203%0Aclients%201");
    chromium.evaluate("document.getElementById('slider').value = 600; slider.oninput(); true");
    chromium.evaluate("document.activeElement.blur()");
    for (int i = 0; i < 50 && chromium.evaluate("controls.hidden").asBoolean(); i++) {
      chromium.key("ArrowRight", "ArrowRight", 39);
    }
    chromium.evaluate("document.getElementById('lose').focus()");
    chromium.key("Enter", "Enter", 13);
    chromium.await("/^at \\d+us \\w+ drop n\\d n\\d$/m.test(script.value)");
    chromium.await("document.body.dataset.state === 'ready'");
    String script = chromium.evaluate("document.getElementById('script').value").asText();
    String protocol = script.replaceAll("(?s).*us (\\w+) drop.*", "$1");
    assertThat(ScenarioRecording.of(protocol, script).events())
        .filteredOn(event -> event.kind().equals("lost"))
        .hasSize(1);
  }

  @Test
  void checkboxAddsPaxosGroup() throws Exception {
    chromium.setViewport(1366, 900, true);
    open("index.html");
    assertThat(chromium.evaluate("document.querySelectorAll('.group').length").asInt())
        .isEqualTo(3);
    chromium.evaluate("document.getElementById('paxos').click()");
    chromium.await("document.querySelector('.group[data-protocol=paxos]') !== null");
    assertThat(text("steps")).contains("Promise", "DoViewChange");
  }

  @Test
  void disjointQuorumsLoseAnEntry() throws Exception {
    chromium.setViewport(360, 900, false);
    open("index.html");
    assertThat(text("quorums")).contains("share a replica").doesNotContain("is lost");
    chromium.evaluate("document.querySelector('[name=promise]').focus()");
    chromium.key("ArrowLeft", "ArrowLeft", 37);
    assertThat(text("quorums")).contains("n1, n2 and n3 can commit", "is lost");
  }

  @Test
  void chooserUsesBenchmarkPrices() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html");
    chromium.await("document.querySelector('#chooser .source').textContent !== ''");
    assertThat(text("chooser")).contains("S3 Standard", "$470");
    chromium.evaluate("document.querySelector('[name=budget]').value = 250");
    chromium.evaluate(
        "document.querySelector('[name=budget]').dispatchEvent(new Event('input', {bubbles:"
            + " true}))");
    assertThat(text("chooser")).contains("Use Raft").doesNotContain("Use S3 if");
  }

  @Test
  void invalidScenarioShowsError() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html#story=at%201s%20explode%20n1");
    assertThat(text("error")).contains("line 1").contains("explode");
  }

  @Test
  void userWriteSurvivesLostResponseAndLeaderCrash() throws Exception {
    chromium.setViewport(1366, 900, false);
    openScenario("# run: s3\ntime 7s\nclients 1");
    pressAction(600, "s3 store-lose-answer");
    pressAction(600, "write VALUE");
    chromium.evaluate("slider.value = 900; slider.oninput()");
    assertThat(textOf(".happened")).contains("the response was lost", "you: ");
    pressAction(1000, "crash TARGET");
    pressAction(4000, "read");
    seekToEnd();

    assertThat(textOf(".happened")).containsPattern("you: .*read.* = 7");
    assertThat(textOf(".counters"))
        .containsPattern("no leader for\\d{3,4} ms.*request cost\\$0\\.00");
    assertThat(textOf(".root")).contains("epoch 2");
    assertThat(chromium.errors()).isEmpty();
  }

  @Test
  void arrowKeysVisitSimultaneousMessagesAndShowRules() throws Exception {
    chromium.setViewport(1366, 900, false);
    openScenario("# run: raft\nseed 7\ntime 1s\nclients 1");
    chromium.evaluate("slider.value = 600; slider.oninput()");
    for (int i = 0;
        i < 100 && !text("event").matches("Raft, n1 and n2.*\\(AppendEntries\\(.*");
        i++) {
      chromium.key("ArrowRight", "ArrowRight", 39);
    }
    String first = text("event");

    chromium.key("ArrowRight", "ArrowRight", 39);
    assertThat(text("event")).contains("n1 sends n3 entries", "Rule: Truncate only what conflicts");
    chromium.key("ArrowLeft", "ArrowLeft", 37);
    assertThat(text("event")).isEqualTo(first);
  }

  @Test
  void truncatedLinkShowsError() throws Exception {
    open("index.html#story=seed%209%0");
    assertThat(text("title")).contains("truncated");
  }

  @Test
  void explanationsAreHiddenUntilQuestionIsAnswered() throws Exception {
    chromium.setViewport(1366, 900, false);
    open("index.html#lesson=figure8");
    seekToEnd();
    assertThat(textOf(".happened")).doesNotContain("not counted");
    answer();
    assertThat(textOf(".happened")).contains("on 2 of 3 disks, but is from term 1: not counted");
  }
}
