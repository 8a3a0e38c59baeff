// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.Effect;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code admin effects}. */
@Timeout(60)
@Tag("full")
class EffectCommandsTest extends GroupFixture {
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

  private QuorateNode node;
  private volatile boolean open;

  @BeforeEach
  void start() {
    node = create("raft", 1).withStarter(this::startWithHandler).start("n1");
  }

  private QuorateNode startWithHandler(QuorateConfig config) {
    return QuorateNode.builder(config, new EffectEmitter())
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
    assertThat(run("admin effects list").out()).isEqualTo("there are no pending effects\n");
    submit("letter one");
    submit("letter two");
    submit("parcel three"); // This type has no handler.
    awaitDead(2);

    CommandResult list = run("admin effects list");
    assertThat(list.err()).isEmpty();
    assertThat(list.out().lines())
        .hasSize(4)
        .anyMatch(line -> line.contains("dead letter") && line.endsWith("the office is closed"))
        .anyMatch(line -> line.contains("parcel") && line.contains("now"))
        .noneMatch(line -> line.contains("\u001b"));
    assertThat(run("admin effects list --dead").out().lines()).hasSize(3);
    assertThat(run("admin effects list --type parcel --json").out())
        .contains("\"type\":\"parcel\"")
        .hasLineCount(1);
    String first = list.out().lines().skip(1).findFirst().orElseThrow().split(" ")[0];
    assertThat(run("admin effects show", first).out())
        .contains("payload: letter one\n", "failures: 1\n");
    assertThat(run("status").out())
        .contains(
            "pending effects: 1, oldest age: ",
            "2 dead letters (see 'quorate admin effects list')");

    open = true;
    CommandResult retry = run("admin effects retry --force", first);
    assertThat(retry.err()).contains("an effect may be executed twice");
    assertThat(retry.out()).isEqualTo(first + " will be retried\n");
    awaitDead(1);
    Await.until("the retried effect completes", () -> run("admin effects show", first).code() == 1);
    assertThat(run("admin effects drop --dead").out()).endsWith(" was dropped\n");
    assertThat(run("admin effects list --dead").out()).isEqualTo("there are no dead letters\n");
  }

  @Test
  void retriesOvertakenEffectsOnlyIfForced() {
    submit("letter grant");
    submit("letter revoke");
    awaitDead(2);
    open = true;
    assertThat(run("admin effects list").out()).containsOnlyOnce("dead letter, overtaken");

    run("admin effects retry --dead")
        .assertExits(1)
        .contains("pass --force", "has the same key")
        .hasLineCount(2);
    assertThat(run("admin effects list --dead").out().lines()).hasSize(3);

    assertThat(run("admin effects retry --dead --force").code()).isZero();
    Await.until("both are delivered", () -> delivered.size() == 2);
    assertThat(delivered).containsExactly("letter grant", "letter revoke");
  }

  @Test
  void retriesTheLastEffectOfAKeyWithoutForce() {
    submit("letter grant");
    awaitDead(1);
    open = true;

    assertThat(run("admin effects retry --dead").code()).isZero();
    Await.until("it is delivered", () -> delivered.size() == 1);
  }

  @Test
  void reportsInvalidEffectIds() {
    assertThat(run("admin effects retry 7.0").out())
        .isEqualTo("7.0 was not found; it may have completed or been dropped\n");
    assertThat(run("admin effects retry 7.0").code()).isEqualTo(1);
    assertThat(run("admin effects drop seven").err())
        .contains("invalid effect id \"seven\". Expected an id such as");
    assertThat(run("admin effects drop").err())
        .contains("pass either effect ids (such as 4711.0) or --dead");
    assertThat(run("admin effects drop --dead 7.0").code()).isEqualTo(2);
  }
}
