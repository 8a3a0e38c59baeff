// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.cli.CommandResult;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code admin effects}. */
@Timeout(60)
@Tag("full")
class EffectCommandsTest {
  /** Emits each command as an effect, with the first word as the effect type. */
  private static final class EffectEmitter extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      String text = new String(command, StandardCharsets.UTF_8);
      context.emit(Effect.of(text.substring(0, text.indexOf(' ')), "desk\u001b[31m", command));
      return new byte[0];
    }
  }

  private final List<String> delivered = new CopyOnWriteArrayList<>();
  @TempDir private Path tempDir;
  private Path config;
  @AutoClose private QuorateNode node;
  private volatile boolean open;

  @BeforeEach
  void start() {
    config = new LocalCluster(tempDir, "raft", 1).set("group", "office").configFile();
    node =
        QuorateNode.builder(QuorateConfig.load(config, NodeId.of("n1")), new EffectEmitter())
            .effects(
                "letter",
                (payload, attempt) -> {
                  if (!open) {
                    throw new GivenUp("the office is closed");
                  }
                  delivered.add(new String(payload, StandardCharsets.UTF_8));
                  return null;
                })
            .start();
  }

  private CommandResult run(String... args) {
    return CommandResult.of("admin", "effects", args, "--config", config);
  }

  private void submit(String command) {
    node.log().submitIdempotent(command.getBytes(StandardCharsets.UTF_8)).join();
  }

  private void awaitDead(long count) {
    Await.until(
        count + " dead letters are reported",
        () -> node.status().counters().getOrDefault("effects_dead", 0L) == count);
  }

  @Test
  void listsRetriesAndDropsDeadLetters() {
    assertThat(run("list").out()).isEqualTo("there are no pending effects\n");
    submit("letter one");
    submit("letter two");
    submit("parcel three"); // This type has no handler.
    awaitDead(2);

    CommandResult list = run("list");
    assertThat(list.err()).isEmpty();
    assertThat(list.out().lines())
        .hasSize(4)
        .anyMatch(line -> line.contains("dead letter") && line.endsWith("the office is closed"))
        .anyMatch(line -> line.contains("parcel") && line.contains("now"))
        .noneMatch(line -> line.contains("\u001b"));
    assertThat(run("list", "--dead").out().lines()).hasSize(3);
    assertThat(run("list", "--type", "parcel", "--json").out())
        .contains("\"type\":\"parcel\"")
        .hasLineCount(1);
    String first = list.out().lines().skip(1).findFirst().orElseThrow().split(" ")[0];
    assertThat(run("show", first).out()).contains("payload: letter one\n", "failures: 1\n");
    assertThat(CommandResult.of("status", "--config", config).out())
        .contains(
            "pending effects: 1, oldest age: ",
            "2 dead letters (see 'quorate admin effects list')");

    open = true;
    CommandResult retry = run("retry", "--force", first);
    assertThat(retry.err()).contains("an effect may be executed twice");
    assertThat(retry.out()).isEqualTo(first + " will be retried\n");
    awaitDead(1);
    Await.until("the retried effect completes", () -> run("show", first).code() == 1);
    assertThat(run("drop", "--dead").out()).endsWith(" was dropped\n");
    assertThat(run("list", "--dead").out()).isEqualTo("there are no dead letters\n");
  }

  @Test
  void retriesOvertakenEffectsOnlyIfForced() {
    submit("letter grant");
    submit("letter revoke");
    awaitDead(2);
    open = true;
    assertThat(run("list").out()).containsOnlyOnce("dead letter, overtaken");

    CommandResult refused = run("retry", "--dead");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.out()).contains("pass --force", "has the same key").hasLineCount(2);
    assertThat(run("list", "--dead").out().lines()).hasSize(3);

    assertThat(run("retry", "--dead", "--force").code()).isZero();
    Await.until("both are delivered", () -> delivered.size() == 2);
    assertThat(delivered).containsExactly("letter grant", "letter revoke");
  }

  @Test
  void retriesTheLastEffectOfAKeyWithoutForce() {
    submit("letter grant");
    awaitDead(1);
    open = true;

    assertThat(run("retry", "--dead").code()).isZero();
    Await.until("it is delivered", () -> delivered.size() == 1);
  }

  @Test
  void reportsInvalidEffectIds() {
    assertThat(run("retry", "7.0").out())
        .isEqualTo("7.0 was not found; it may have completed or been dropped\n");
    assertThat(run("retry", "7.0").code()).isEqualTo(1);
    assertThat(run("drop", "seven").err())
        .contains("invalid effect id \"seven\". Expected an id such as");
    assertThat(run("drop").err()).contains("pass either effect ids (such as 4711.0) or --dead");
    assertThat(run("drop", "--dead", "7.0").code()).isEqualTo(2);
  }
}
