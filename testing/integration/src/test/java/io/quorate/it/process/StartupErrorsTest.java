// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.TempDirectories;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a replica that cannot start prints a one-line error, exits with status 2, and leaves
 * its files and the rest of the group unaffected.
 */
@Timeout(300)
@Tag("full")
class StartupErrorsTest {
  @TempDir private static Path tempDir;
  @AutoClose private static StoppedReplicaFixture victim;

  @BeforeAll
  static void start() throws IOException {
    victim = new StoppedReplicaFixture(tempDir, "");
  }

  @BeforeEach
  void restoreFiles() throws IOException {
    victim.restore();
  }

  private static LocalCluster group() {
    return victim.group().layout();
  }

  @Test
  void failsIfPortIsInUse() throws IOException {
    String address = group().address(StoppedReplicaFixture.NODE);
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThat(taken.isBound()).isTrue();
      victim.assertStartRefused(address, "in use");
    }
    victim.assertUntouched();
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.quorate.noPolling", "determinism.audit"})
  void failsIfFlagIsNeitherTrueNorFalse(String flag) throws IOException {
    try (TestProcess refused =
        QuorateJvm.serve(group().configFile(), StoppedReplicaFixture.NODE)
            .jvmOptions("-D" + flag + "=yes")
            .start()) {
      assertThat(refused.awaitExit()).isEqualTo(2);
      assertThat(refused.err()).contains(flag + " is 'yes'. Set it to true or false");
    }
    victim.assertUntouched();
  }

  @Test
  void failsWithDataOfAnotherNode() throws IOException {
    Path config = editedConfig(StoppedReplicaFixture.NODE + " = ", "n4 = ");
    Files.move(victim.files(), group().data("n4"));

    StoppedReplicaFixture.assertRefused(
        StoppedReplicaFixture.serve(config, "n4"),
        group().data("n4").toString(),
        "belongs to node n3 of group orders");
    Files.move(group().data("n4"), victim.files());
    victim.assertUntouched();
  }

  /**
   * The group's membership overrides the configuration file, and the replica logs the difference.
   */
  @Test
  void startsWithOutdatedMemberList() throws IOException {
    Path config = editedConfig("n1 = ", "n5 = ");

    try (TestProcess started = QuorateJvm.serve(config, StoppedReplicaFixture.NODE).start()) {
      assertThat(started.awaitLine(QuorateJvm.READY)).containsPattern("(follower|leader) in epoch");
      Await.until(
          () ->
              started
                  .err()
                  .contains("quorate.members lists n2, n3, n5. The group's membership takes"),
          started::output);
    }
    victim.assertNothingLost();
  }

  /**
   * A node that is not a member must not take part. Otherwise, it could create a second group or
   * cause acknowledged writes to be lost.
   */
  @Test
  void waitsIfGroupDoesNotKnowMember() throws IOException {
    Path config = editedConfig("n3 = ", "n4 = ");

    try (TestProcess started = QuorateJvm.serve(config, "n4").start()) {
      Await.untilAsserted(
          () -> assertThat(started.err()).contains("already exists with the members", "--join"));
      assertThat(started.out()).doesNotContain(QuorateJvm.READY);
    }
    TempDirectories.delete(group().data("n4"));
  }

  @Test
  void failsIfDataDirectoryIsLocked() throws IOException {
    Path config = editedConfig(group().address("n1"), "127.0.0.1:" + FreePorts.nextPort());

    StoppedReplicaFixture.assertRefused(
        StoppedReplicaFixture.serve(config, "n1"),
        group().data("n1").toString(),
        "in use by another process");
    assertThat(victim.group().process("n1").isAlive()).isTrue();
  }

  private static Path editedConfig(String text, String replacement) throws IOException {
    String edited = Files.readString(group().configFile()).replace(text, replacement);
    return Files.writeString(Files.createTempFile(tempDir, "edited", ".conf"), edited);
  }
}
