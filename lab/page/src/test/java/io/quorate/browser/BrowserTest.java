// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.rule.Rule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the lab's web page in Chromium, which must be on the PATH or specified with {@code
 * -Dchromium}. The browser is configured to prefer reduced motion, so simulated time advances only
 * when a test advances it.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserTest {
  private static final String N1 = "[data-target=n1]";
  private static final String LINK = "[data-target=n1-n2]";
  private static final String APPEND = "[aria-label='AppendEntries from n1 to n2']";

  private LabPage page;

  @BeforeAll
  void start() throws Exception {
    page = new LabPage();
  }

  @AfterAll
  void stop() throws Exception {
    if (page != null) {
      page.close();
    }
  }

  @BeforeEach
  void useDesktop() throws Exception {
    page.chromium.setViewport(1440, 900, false);
  }

  @AfterEach
  void pageReportedNoErrors() {
    assertThat(page.chromium.errors()).isEmpty();
  }

  @Test
  void firstScreenIsMinimalAndAnimated() throws Exception {
    page.chromium.setViewport(1440, 900, false, "no-preference");
    page.loadWithoutStorage("");
    page.chromium.await("document.querySelector('.message')");
    page.seek(579);

    String words = page.chromium.evaluate("document.body.innerText").asText();
    int controls =
        page.chromium
            .evaluate(
                """
                [...document.querySelectorAll('a, button, input, select, textarea, [role=button]')]
                  .filter(node => node.checkVisibility({visibilityProperty: true})).length
                """)
            .asInt();
    assertThat(words.split("\\s+")).contains("leader", "heartbeat").hasSizeLessThan(120);
    assertThat(controls).isBetween(10, 14);
  }

  @Test
  void pageIsSmallerThanThreeMebibytes() throws Exception {
    try (Stream<Path> files = Files.walk(LabPage.WEB)) {
      assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(3 << 20);
    }
  }

  /**
   * Runs through all lessons twice. One run uses the mouse, a desktop viewport and the light theme.
   * The other uses the keyboard, a phone viewport and the dark theme.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wholeCourseCanBeCompleted(boolean phone) throws Exception {
    page.chromium.setViewport(phone ? 360 : 1440, 900, phone);
    page.loadWithoutStorage("");
    String fits =
        "document.documentElement." + (phone ? "scrollWidth <= 360" : "scrollHeight <= 900");
    for (String name : BuiltInLessons.names()) {
      Lesson lesson = BuiltInLessons.lesson(name);
      assertThat(page.text("#title")).isEqualTo(lesson.title());
      for (Lesson.Step step : lesson.steps()) {
        assertThat(page.text("#text")).isEqualTo(step.text());
        if (step.question() >= 0) {
          activate("#options button", phone);
          assertThat(page.text("#verdict"))
              .contains(lesson.questions().get(step.question()).explanation());
          assertThat(page.count("#options .right")).isOne();
          assertThat(page.count(".broken")).as(name).isEqualTo(lesson.without() == null ? 0 : 1);
        }
        assertThat(page.evaluateBoolean(fits)).as("%s fits the screen", name).isTrue();
        assertThat(page.text("#groups"))
            .doesNotContainPattern("k99|COMMANDS|TAKEOVER|log/|undefined");
        activate("#next", phone);
      }
    }
    assertThat(page.text("#title")).isEqualTo("Sandbox");

    page.load("");
    page.press("#lessons");
    assertThat(page.count("#chapters .right")).isEqualTo(BuiltInLessons.names().size());
    page.press("[href='#lesson=election']");
    assertThat(page.text("#chapter")).startsWith("Lesson 2 of");
  }

  private void activate(String selector, boolean byKeyboard) throws Exception {
    if (byKeyboard) {
      page.press(selector);
    } else {
      page.click(selector);
    }
  }

  @Test
  void wrongAnswerShowsBothAnswersAndTheOverwrittenEntry() throws Exception {
    page.navigateTo("#lesson=figure8&step=4");
    page.seek(5_000);
    assertThat(page.count(".logs del")).as("the outcome is hidden until the answer").isZero();
    page.click("#options button");

    assertThat(page.text("#options .wrong")).contains("Yes", "Your choice");
    assertThat(page.text("#options .right")).contains("overwritten", "Right answer");
    assertThat(page.text(".highlight + del")).isEqualTo("x=1");
    page.screenshot("figure8");
  }

  @Test
  void retryIsShownWithItsNumber() throws Exception {
    page.navigateTo("#lesson=exactly-once&step=2&ms=696");
    assertThat(page.text(".message.client")).isEqualTo("x+=1 #1");
    page.navigateTo("#lesson=exactly-once&step=3&choice=0");
    assertThat(page.count(".cell.committed[title^='x+=1 #1']")).isEqualTo(4);
    assertThat(page.text(".message.client")).isEqualTo("x is 1");
  }

  @Test
  void serversJoinAndLeaveThePicture() throws Exception {
    page.navigateTo("#lesson=joint&ms=646");
    assertThat(page.count(".server.absent")).isOne();
    page.seek(670);
    assertThat(page.text("[data-target=n4].up")).contains("learner");
    page.navigateTo("#lesson=joint&step=1");
    assertThat(page.text("[data-target=n4]")).contains("follower", "voters 1,2,3 & 1,3,4");
    page.navigateTo("#lesson=joint&step=5");
    page.click("[data-target=n2]");
    assertThat(page.text("[data-target=n2]")).contains("removed");
    assertThat(page.count("#menu[hidden]")).isOne();
  }

  @Test
  void userCanIncrementAndTakeASnapshot() throws Exception {
    page.navigateTo("#sandbox&ms=500");
    page.choose(N1, "Add 1");
    page.seek(600);
    page.choose(N1, "Take a snapshot");
    page.seek(700);
    assertThat(page.text(N1)).contains("x is 1");
    assertThat(page.count(".snapshot[title$='1 to 4']")).isOne();
  }

  @Test
  void preVoteKeepsTheTerm() throws Exception {
    page.navigateTo("#lesson=election&step=1");
    assertThat(page.text(N1)).contains("pre-vote", "term 0");
  }

  @ParameterizedTest
  @CsvSource({
    "Crash, Restart, .server.down",
    "Pause, Resume, .server.frozen",
    "Isolate, Reconnect, .link.cut"
  })
  void serverFaultCanBeReversedAndUndone(String fault, String repair, String mark)
      throws Exception {
    page.navigateTo("#sandbox&ms=500");
    page.choose(N1, fault);
    assertThat(page.count(mark)).isPositive();
    page.choose(N1, repair);
    assertThat(page.count(mark)).isZero();
    page.click("#undo");
    assertThat(page.count(mark)).isPositive();
    page.click("#heal");
    assertThat(page.count(mark)).isZero();
  }

  @Test
  void writeSurvivesStalledDiskAndClockJump() throws Exception {
    page.navigateTo("#sandbox&ms=500");
    page.choose("[data-target=n2]", "Stall");
    page.choose(N1, "Set the clock");
    page.choose(N1, "Write x=1");
    page.seek(610);
    page.choose(N1, "Read");
    page.seek(700);
    page.openTab("events");

    assertThat(page.text("[data-target=n2]")).contains("disk stalled");
    assertThat(page.text(".events")).contains("clock of n1 jumps", "x is 1");
    assertThat(page.text(".counters")).contains("no leader for0 ms");
  }

  @Test
  void linkCanBeCutRepairedAndPartitioned() throws Exception {
    page.navigateTo("#sandbox&ms=500");
    page.choose(LINK, "Cut");
    assertThat(page.count(".link.cut")).isOne();
    page.choose(LINK, "Repair");
    assertThat(page.count(".link.cut")).isZero();
    page.choose(LINK, "Partition");
    assertThat(page.count(".sides path")).isEqualTo(2);
    page.choose("#reset", "3 servers");
    assertThat(page.count(".server")).isEqualTo(3);
  }

  @Test
  void bucketLinkCanBeCutAndLoseAResponse() throws Exception {
    String link = "[data-target=n1-store]";
    page.navigateTo("#lesson=bucket&ms=990");
    page.choose(link, "Cut");
    assertThat(page.count(".link.cut")).isOne();
    page.choose(link, "Repair");
    page.choose(link, "Drop");
    page.choose(N1, "Write");
    page.seek(1_017);
    assertThat(page.text(".message.lost")).isEqualTo("OK");
  }

  @ParameterizedTest
  @CsvSource({"Drop, 0", "Delay by 50 ms, 1", "Delay by 500 ms, 1"})
  void messageCanBeDroppedOrDelayed(String action, int stillInFlight) throws Exception {
    page.navigateTo("#lesson=replicate&step=1");
    page.choose(APPEND, action);
    page.seek(725);

    assertThat(page.count(".cell[title^='x=1']")).isEqualTo(2);
    assertThat(page.count(APPEND)).isEqualTo(stillInFlight);
  }

  @Test
  void diagramIsKeyboardAccessible() throws Exception {
    page.navigateTo("#lesson=replicate&step=1&ms=708");
    page.press(N1);
    page.chromium.pressKey("ArrowDown", "ArrowDown", 40);
    assertThat(page.text("#menu :focus")).isEqualTo("Read x");
    page.chromium.pressKey("Escape", "Escape", 27);
    page.chromium.pressKey("ArrowRight", "ArrowRight", 39);
    page.press(APPEND);
    page.press(":focus");
    page.press(LINK);
    page.press(":focus");

    assertThat(page.count(".message.lost")).isOne();
    assertThat(page.count(".link.cut:focus")).isOne();
  }

  @Test
  void userCrashReplacesTheCrashOfTheLesson() throws Exception {
    page.navigateTo("#lesson=first&ms=640");
    page.choose("[data-target=n2]", "Crash");
    page.seek(1_000);
    assertThat(page.count(".server.down")).isOne();
    page.click("#undo");
    assertThat(page.text("#title")).isEqualTo("The leader crashes");
  }

  @Test
  void sharedLinkRestoresComparisonAndTime() throws Exception {
    page.navigateTo("#sandbox&ms=500");
    page.choose(N1, "Crash");
    for (String protocol : List.of("Viewstamped", "Multi-Paxos", "S3")) {
      page.choose("#compare", protocol);
    }
    page.seek(1_234);
    page.click("#share");
    page.load(page.chromium.evaluate("location.hash").asText());

    assertThat(page.text("#clock")).isEqualTo("1234 ms");
    assertThat(page.count(".server.down")).isEqualTo(4);
    page.screenshot("compare");
    page.openTab("sequence");
    assertThat(page.count("#sequence canvas[width]")).isEqualTo(4);
    page.openTab("steps");
    assertThat(page.text("#steps")).containsPattern("DoViewChange \\d");
  }

  @ParameterizedTest
  @CsvSource({
    "Crash, Restart, .server.down",
    "Pause, Resume, .server.frozen",
    "Isolate, Reconnect, .link.cut"
  })
  void repairReachesTheLeaderOfEachProtocol(String fault, String repair, String mark)
      throws Exception {
    page.navigateTo("#sandbox&show=raft,s3&ms=500");
    assertThat(page.count("[data-protocol=s3] [data-target=n1].leader")).isZero();
    page.choose(N1, fault);
    page.seek(550);
    assertThat(page.count("[data-protocol=s3] " + mark)).isPositive();
    page.choose(N1, repair);
    assertThat(page.count(mark)).isZero();
  }

  @Test
  void lessonAlwaysShowsTheProtocolOfItsText() throws Exception {
    page.navigateTo("#lesson=first&show=s3");
    page.choose("#compare", "Raft");
    page.screenshot("narrated");
    page.chromium.pressKey("Escape", "Escape", 27);

    assertThat(page.count("[data-protocol=raft], [data-protocol=s3]")).isEqualTo(2);
    assertThat(page.text("#narrated")).endsWith("describe only Raft.");
  }

  @Test
  void protocolStepsIncludeTheInstantOfTheElection() throws Exception {
    page.navigateTo("#lesson=first&step=2");
    page.openTab("steps");
    assertThat(page.text("#steps")).contains("AppendEntries 998.3 ms", "commit 1019.1 ms");
  }

  @Test
  void nextEventKeyStaysAfterTheLastEvent() throws Exception {
    page.load("#sandbox&ms=1000");
    page.chromium.pressKey("n", "KeyN", 78);
    assertThat(page.text("#clock")).isEqualTo("1000 ms");
  }

  @Test
  void focusSurvivesTheRemovalOfItsNode() throws Exception {
    page.navigateTo("#lesson=replicate&step=1");
    page.chromium.evaluate("document.querySelector(`" + APPEND + "`).focus()");
    page.seek(0);
    assertThat(page.count(APPEND)).isZero();
    assertThat(page.count(".cluster :focus")).isOne();

    page.navigateTo("#sandbox&ms=500");
    page.openTab("events");
    String time = page.text(".events li:last-child .time");
    page.press(".events li:last-child .time");
    assertThat(page.text(".events :focus")).isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no-seal", "cost"})
  void phoneShowsTheTextWithoutScrolling(String lesson) throws Exception {
    page.chromium.setViewport(360, 667, false);
    page.load("#lesson=" + lesson);
    page.screenshot("phone-" + lesson);

    assertThat(page.isOnScreen("#text")).isTrue();
    assertThat(
            page.evaluateBoolean(
                """
                [...document.querySelectorAll('button')]
                  .every(node => !node.checkVisibility() || node.offsetHeight >= 44)
                """))
        .as("buttons are high enough for a finger")
        .isTrue();

    while (page.count("#options button") == 0) {
      page.click("#next");
    }
    page.click("#options button");
    page.screenshot("phone-" + lesson + "-answer");
    assertThat(page.isOnScreen("#verdict")).isTrue();
  }

  @Test
  void ruleCanBeEnabledAndDisabled() throws Exception {
    page.navigateTo("#lesson=old-terms");
    page.press("#restore");
    page.press("#next");
    page.press("#next");
    page.press("#options button");
    assertThat(page.count(".broken")).isZero();
    assertThat(page.text("#options .right")).startsWith("No");

    page.openTab("editor");
    page.type("#rule", Rule.SYNC.word());
    assertThat(page.text("#without")).contains(Rule.SYNC.heading());
  }

  @Test
  void linkOfAnEarlierReleaseStillWorks() throws Exception {
    page.navigateTo(LabPage.linkTo("# note: for week 3\n" + BuiltInLessons.released("majority")));
    page.press("#options button:nth-child(2)");
    assertThat(page.text("#verdict")).startsWith("Correct");
  }

  @Test
  void lessonMarkupIsEscaped() throws Exception {
    page.navigateTo(
        LabPage.linkTo(
            """
            # title: <u>1</u>
            # about: <u>2</u>
            # run: raft
            time 1s
            clients 0
            # ask at 10ms: <u>3</u>
            # - <u>4</u> [raft another leads]
            # - no [raft nobody leads]
            # until 1s: <u>5</u>
            """));
    page.press("#options button");

    assertThat(page.text("#lesson")).contains("<u>1", "<u>2", "<u>3", "<u>4", "<u>5");
    assertThat(page.count("u")).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "'#story=at%201s%20explode%20n1', line 1",
    "'#story=seed%209%0', truncated",
    "'#lesson=nope', no lesson “nope”"
  })
  void invalidLinkShowsError(String link, String error) throws Exception {
    page.load(link);
    assertThat(page.text("#error")).contains(error);
  }

  @Test
  void editorRejectsUnknownLineAndRunsTheCorrection() throws Exception {
    page.navigateTo("#sandbox");
    page.openTab("editor");
    page.type("#script", "# run: vsr\n# Title: Mine\ntime 1s\nat 2s heal");
    page.press("#run");
    page.awaitText("#script-error", "line 2");
    assertThat(page.text("#script-error")).contains("\nline 4: the fault at 2s is skipped");
    assertThat(page.text("#line-numbers")).isEqualTo("1\n2\n3\n4");
    page.screenshot("editor");
    page.type("#script", "# run: vsr\n# title: Mine\ntime 1s");
    page.press("#run");
    page.awaitText("#title", "Mine");
    assertThat(page.text("#script-error")).isEmpty();
  }

  @Test
  void disjointQuorumsLoseAnEntry() throws Exception {
    page.navigateTo("#sandbox");
    page.openTab("quorums");
    assertThat(page.text("#quorums")).contains("share a replica");
    page.type("[name=promise]", "2");
    assertThat(page.text("#quorums")).contains("n1, n2 and n3 can commit", "is lost");
  }

  @Test
  void calculatorAdviceAgreesWithItsTable() throws Exception {
    page.navigateTo("#sandbox");
    page.openTab("chooser");
    assertThat(page.text("#chooser")).contains("S3 Standard", "$472", "Use Raft");
    page.type("[name=trip]", "200");
    assertThat(page.text(".advice")).startsWith("Use S3 for low latency");
    page.type("[name=load]", "-5");
    assertThat(page.text(".advice")).startsWith("Commands per second:");
  }
}
