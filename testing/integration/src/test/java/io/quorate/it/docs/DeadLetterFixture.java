// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.it.process.CliResult;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A replica, described by {@code shop.conf}, whose payments all become dead letters. */
final class DeadLetterFixture implements AutoCloseable {
  private final Path config;
  private final QuorateNode node;

  DeadLetterFixture(Shell shell) throws IOException {
    shell.write(
        "shop.conf",
        "quorate { group = shop, backend = raft, members { n1 = \"127.0.0.1:7301\" } }");
    config = shell.directory().resolve("shop.conf");
    Map<String, String> data = Map.of("data-dir", shell.directory().resolve("data").toString());
    node =
        QuorateNode.builder(QuorateConfig.load(config, NodeId.of("n1"), data), new Payments())
            .effects(
                "payments",
                (payload, attempt) -> {
                  throw new GivenUp("the bank is closed");
                })
            .start();
  }

  /** Creates a dead letter and returns its id. */
  String create() {
    String id = node.log().submitIdempotent(new byte[1]).join().index() + ".0";
    Await.until(() -> listDead().contains(id), this::listDead);
    return id;
  }

  private String listDead() {
    return CliResult.run("admin", "effects", "list", "--dead", "--config", config).out();
  }

  @Override
  public void close() {
    node.close();
  }

  private static final class Payments extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      context.emit(Effect.of("payments", command));
      return command;
    }
  }
}
