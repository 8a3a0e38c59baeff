// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.BackendSwitchException;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.BackendSwitchResult;
import io.quorate.node.QuorateClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin switch-backend}: moves a running group to another backend. */
@Command(
    name = "switch-backend",
    description = "Switches a running group to another backend.",
    footer = {
      "",
      "The new backend's settings are read from its section in the --config file."
          + " With --connect, the defaults are used. You can abort with Ctrl-C until the"
          + " old backend's log is sealed (closed to new writes). After that, the"
          + " replicas complete the switch on their own, and you can run the command"
          + " again to monitor it. See docs/operating/switching-backends.md."
    })
final class SwitchBackendCommand extends Subcommand {
  @Mixin private GroupConnectionOptions group;

  @Option(
      names = "--to",
      paramLabel = "<backend>",
      required = true,
      description = "The new backend, such as raft, vsr, paxos or s3.")
  private String to = "";

  @Option(names = "--force", description = "Proceed even if some members are unreachable.")
  private boolean force;

  @Option(names = "--dry-run", description = "Run the pre-switch checks without changing anything.")
  private boolean dryRun;

  @Mixin private ConfirmationPrompt confirmation;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    Path config = group.config();
    BackendSwitchOptions options =
        (config == null ? BackendSwitchOptions.to(to) : BackendSwitchOptions.to(to, config))
            .withDryRun(dryRun)
            .withForce(force);

    try (QuorateClient client = group.connect();
        var console =
            new BackendSwitchConsole(
                json ? err() : out(), err(), this::warn, confirmation.isSkipped())) {
      BackendSwitchResult result = client.switchBackend(options, console);
      if (json) {
        out().println(toJson(result));
      } else {
        print(result, console);
      }
      return 0;
    } catch (BackendSwitchException e) {
      if (json) {
        ObjectNode object = jsonWithOutcome(e.outcome());
        putStrings(object, "problems", e.problems());
        out().println(object);
      }
      throw CommandException.failed(String.valueOf(e.getMessage()));
    }
  }

  private void print(BackendSwitchResult result, BackendSwitchConsole console) {
    result.pending().forEach(member -> warn("the switch is still pending on " + member));
    switch (result.outcome()) {
      case CHECKED -> {
        result.plan().ifPresent(console::printPlan);
        out().println("all checks passed; nothing was changed");
      }
      case ALREADY_ACTIVE -> out().println("the group already uses " + to);
      case SWITCHED ->
          out()
              .println(
                  "the group now uses "
                      + to
                      + ". Update the replicas' configuration files; no restart is needed");
    }
  }

  private ObjectNode toJson(BackendSwitchResult result) {
    ObjectNode object = jsonWithOutcome(result.outcome());
    result
        .plan()
        .ifPresent(plan -> {
          object.put("from", plan.from());
          putStrings(object, "voters", plan.voters());
          putStrings(object, "learners", plan.learners());
          object.put("state_bytes", plan.stateBytes() > 0 ? Long.valueOf(plan.stateBytes()) : null);
          object.put("expected_pause_ms", plan.expectedPause().toMillis());
          putStrings(object, "warnings", plan.warnings());
        });
    putStrings(object, "pending", result.pending());
    return object;
  }

  private ObjectNode jsonWithOutcome(Enum<?> outcome) {
    return Json.object()
        .put("outcome", outcome.name().toLowerCase(Locale.ROOT))
        .put("dry_run", dryRun)
        .put("to", to);
  }

  private static void putStrings(ObjectNode object, String name, List<?> values) {
    ArrayNode array = object.putArray(name);
    values.forEach(value -> array.add(value.toString()));
  }
}
