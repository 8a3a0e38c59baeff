// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands with authorized and unauthorized clients. */
@Tag("full")
class CommandAuthorizationTest {
  @AutoClose private static LocalCluster group;

  @TempDir private static Path shared;

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(shared.resolve("shop.token"), "shop-1");
    Files.writeString(shared.resolve("ann.token"), "ann-1\n");
    group =
        new LocalCluster(shared, "raft", 3, KvStateMachine::new)
            .configure(
                """
                access {
                  write = [shop]
                  operate = [ann]
                  tokens {
                    shop = 79326c2c826c3b015f06620651347b9b937294e0d9abb820bc090089a53776f3
                    ann = 6a55a38a707e55b9e7f45153cb5e49af7f2e452fda8ef2753a139f7ab94fb32e
                  }
                }
                """);
    group.startAll().awaitLeader();
  }

  private static CommandResult run(String token, String line, Object... more) {
    return token.isEmpty()
        ? CommandResult.on(group, line, more)
        : CommandResult.on(group, line, more, "--token-file", shared.resolve(token));
  }

  @Test
  void writerCannotRunAdminCommands() {
    assertThat(run("shop.token", "kv put greeting hello").out()).startsWith("ok");
    assertThat(run("shop.token", "status").code()).isZero();
    run("shop.token", "admin transfer")
        .assertFails(1)
        .isEqualTo(
            "quorate: shop is not authorized to operate group orders. Add this name to"
                + " quorate.access.operate (it was not applied)\n");
    run("shop.token", "admin backup --to", shared.resolve("backups").toString())
        .assertFails(1)
        .contains("shop is not authorized to operate group orders");
  }

  @Test
  void operatorCanRunAllCommands() {
    assertThat(run("ann.token", "kv put key value").code()).isZero();
    assertThat(run("ann.token", "admin snapshot").code()).isZero();
  }

  @Test
  void rejectsClientWithoutTokenImmediately() {
    run("", "kv put greeting hello")
        .assertFails(1)
        .startsWith(
            "quorate: a client without a token is not authorized to write to group orders. Pass a"
                + " token")
        .endsWith("(it was not applied)\n");
    run("", "status")
        .assertExits(1)
        .contains("refused: a client without a token is not authorized to read from group");
    assertThat(run("", "admin transfer").err())
        .startsWith(
            "quorate: a client without a token is not authorized to read from group orders");
    assertThat(run("none.token", "kv get greeting").err())
        .contains("quorate.grpc.token-file")
        .contains("none.token");
  }
}
