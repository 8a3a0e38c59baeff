// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.rule.Rule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks in Chromium that the lab loses nothing that a user has typed or earned. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserWorkTest {
  private static final String N1 = "[data-target=n1]";
  private static final String MINE =
      "# title: Mine\n# run: raft\ntime 1s\nclients 0\n# play to 500ms: Watch.\n";
  private static final String UNFINISHED = MINE + "# ask at";

  private LabPage page;

  @BeforeAll
  void start() throws Exception {
    page = new LabPage();
    page.chromium.setViewport(1440, 900, false);
  }

  @AfterAll
  void stop() throws Exception {
    if (page != null) {
      page.close();
    }
  }

  @BeforeEach
  void openEditor() throws Exception {
    page.loadWithoutStorage("#sandbox&ms=500");
    page.openTab("editor");
  }

  @AfterEach
  void pageReportedNoErrors() {
    assertThat(page.chromium.errors()).isEmpty();
  }

  private void runMine() throws Exception {
    page.type("#script", MINE);
    page.press("#run");
    page.awaitText("#title", "Mine");
  }

  private void undo() throws Exception {
    page.openTab("editor");
    page.press("#editor .undo");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fault", "repair", "new cluster", "lesson", "broken link", "address"})
  void undoRestoresTextThatWasNotRun(String action) throws Exception {
    page.type("#script", UNFINISHED);
    switch (action) {
      case "fault" -> page.choose(N1, "Crash");
      case "repair" -> page.click("#heal");
      case "new cluster" -> page.choose("#reset", "3 servers");
      case "lesson" -> page.navigateTo("#lesson=first");
      case "broken link" -> page.navigateTo("#story=nonsense");
      default -> page.load("#lesson=first");
    }
    assertThat(page.script()).doesNotContain("Mine");
    undo();
    assertThat(page.script()).isEqualTo(UNFINISHED);
  }

  @Test
  void redoRestoresWhatUndoReplaced() throws Exception {
    runMine();
    page.type("#script", UNFINISHED);
    undo();
    assertThat(page.text("#title")).isEqualTo("Sandbox");
    page.press("#redo");
    assertThat(page.text("#title")).isEqualTo("Mine");
    assertThat(page.script()).isEqualTo(UNFINISHED);
  }

  @Test
  void comparisonKeepsTheText() throws Exception {
    page.type("#script", UNFINISHED);
    page.choose("#compare", "S3");
    assertThat(page.count(".group")).isEqualTo(2);
    assertThat(page.script()).isEqualTo(UNFINISHED);
  }

  @Test
  void longerSandboxKeepsTheTextAndTheOpenMenu() throws Exception {
    page.type("#script", UNFINISHED);
    page.openTab("events");
    page.seek(4_990);
    page.click("#compare");
    page.chromium.evaluate("document.getElementById('play').click()");
    page.chromium.await("document.getElementById('slider').max > 5000");

    assertThat(page.script()).isEqualTo(UNFINISHED);
    assertThat(page.count("#menu[hidden]")).isZero();
  }

  @Test
  void ruleIsDisabledInThePastedText() throws Exception {
    page.type("#script", MINE);
    page.type("#rule", Rule.SYNC.word());
    page.awaitText("#title", "Mine");
    assertThat(page.script()).isEqualTo("# without: sync\n" + MINE);
  }

  @Test
  void shareRunsTheTextFirst() throws Exception {
    page.type("#script", UNFINISHED);
    page.click("#share");
    page.awaitText("#script-error", "line 6");
    assertThat(page.text("#share")).isEqualTo("Share");

    page.type("#script", MINE);
    page.click("#share");
    page.chromium.await("location.hash.startsWith('#story')");
    page.loadWithoutStorage(page.chromium.evaluate("location.hash").asText());
    assertThat(page.script()).isEqualTo(MINE);
  }

  @Test
  void ownLessonSurvivesTheSandboxAndOtherLessons() throws Exception {
    runMine();
    page.press("#next");
    assertThat(page.text("#title")).isEqualTo("Sandbox");
    page.navigateTo("#lesson=first");
    page.navigateTo("#lesson=election");
    page.reload();
    undo();
    assertThat(page.text("#title")).isEqualTo("Mine");
  }

  @Test
  void sandboxSurvivesItsButtonAndAReload() throws Exception {
    page.choose(N1, "Crash");
    page.click("#sandbox");
    page.type("#script", UNFINISHED);
    page.reload();
    assertThat(page.count(".server.down")).isOne();
    assertThat(page.script()).isEqualTo(UNFINISHED);
  }

  @Test
  void newTabCanRestoreTheLastScript() throws Exception {
    runMine();
    page.loadInNewTab("#sandbox");
    page.click("#undo");
    assertThat(page.script()).isEqualTo(MINE);
  }

  @Test
  void typedLessonOutlastsLaterVisits() throws Exception {
    runMine();
    page.loadInNewTab("#sandbox&ms=500");
    page.choose(N1, "Crash");
    page.loadInNewTab("#sandbox");
    page.click("#undo");
    page.click("#undo");
    assertThat(page.script()).isEqualTo(MINE);
  }

  @Test
  void newTabCanRestoreEachScriptThatWasRun() throws Exception {
    runMine();
    page.type("#script", MINE.replace("Mine", "Second"));
    page.press("#run");
    page.awaitText("#title", "Second");
    page.loadInNewTab("#sandbox");
    page.click("#undo");
    undo();
    assertThat(page.script()).isEqualTo(MINE);
  }

  @Test
  void changeAfterUndoKeepsTheUndoneText() throws Exception {
    page.choose(N1, "Crash");
    page.type("#script", UNFINISHED);
    undo();
    page.click("#heal");
    undo();
    undo();
    assertThat(page.script()).isEqualTo(UNFINISHED);
  }

  @Test
  void restartEndsOnlyTheCrashOfTheClickedServer() throws Exception {
    page.type("#script", "# run: raft\ntime 2s\nclients 0\nat 1s crash leader\nat 1s crash n1\n");
    page.press("#run");
    page.awaitText("#title", "Custom scenario");
    page.seek(1_100);
    page.choose(N1, "Restart");
    assertThat(page.script()).contains("crash leader\n", "restart n1");
  }

  @Test
  void restartEndsATriggeredCrashInEveryProtocol() throws Exception {
    page.type("#script", "# run: raft\ntime 2s\nwhen an entry is committed crash leader\n");
    page.press("#run");
    page.awaitText("#title", "Custom scenario");
    page.seek(1_900);
    page.choose(".server.down", "Restart");
    assertThat(page.script()).contains("crash leader for ");
  }

  @Test
  void mistakesDisappearWithTheirText() throws Exception {
    page.type("#script", UNFINISHED);
    page.press("#run");
    page.awaitText("#script-error", "line 6");
    page.navigateTo("#lesson=first");
    assertThat(page.text("#script-error")).isEmpty();
  }

  @Test
  void sharedLessonKeepsItsNumberAndItsEnabledRule() throws Exception {
    page.navigateTo("#lesson=old-terms");
    page.press("#restore");
    page.click("#share");
    page.loadWithoutStorage(page.chromium.evaluate("location.hash").asText());

    assertThat(page.text("#chapter")).startsWith("Lesson 14 of");
    assertThat(page.count("#without[hidden]")).isOne();
  }

  @Test
  void lessonCompletedInAnotherTabKeepsItsTick() throws Exception {
    page.chromium.evaluate("localStorage.setItem('quorate-lab-completed', '[\"bucket\"]')");
    page.navigateTo("#lesson=first&step=3&choice=0");
    page.reload();
    page.press("#lessons");
    assertThat(page.count("#chapters .right")).isEqualTo(2);
  }
}
