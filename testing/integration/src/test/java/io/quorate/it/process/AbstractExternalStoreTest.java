// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills three S3 replicas and a third-party object store under load. */
@Tag("external")
@Timeout(900)
abstract class AbstractExternalStoreTest extends AbstractMultiProcessTest {
  abstract void crashAndRestartStore();

  @Test
  void loadSurvivesLeaderCrash() throws IOException {
    CrashScenarios.killLeader(group, "a-", 20_000);
  }

  @Test
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    CrashScenarios.killAll(group, "b-");
  }

  @Test
  void loadSurvivesStoreCrash() {
    CrashScenarios.underLoad(group, "c-", 20_000, this::crashAndRestartStore);
    assertThat(group.reports()).hasSize(3);
  }
}
