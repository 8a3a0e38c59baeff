// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.support.Arguments;
import io.quorate.cli.support.CommandFailure;
import io.quorate.cli.support.GroupOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.cli.support.Table;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin members}, {@code add}, {@code replace}, {@code remove}, {@code move}. */
final class MemberCommands {
  private MemberCommands() {}

  @Command(
      name = "members",
      description = "Lists the members, and which of them can fail without a loss of quorum.")
  static final class Members extends Subcommand {
    @Mixin private GroupOptions group;

    @Option(names = "--json", description = "Print one JSON object instead of a table.")
    private boolean json;

    @Override
    public Integer call() {
      try (QuorateClient client = group.connect()) {
        LeaderView picture = LeaderView.of(client, group.timeout());
        PrintWriter out = out();
        if (json) {
          out.println(json(picture));
        } else {
          Table table = new Table("NODE", "ADDRESS", "ROLE", "BEHIND", "ALIVE");
          for (Member member : picture.members()) {
            table.add(
                member.node().value(),
                picture.address(member),
                member.part().word(),
                picture.behind(member.node()),
                picture.isAlive(member.node()) ? "yes" : "no");
          }
          table.print(out);
          out.println(picture.since() + "; " + picture.mayFail());
        }
        return 0;
      }
    }

    private static ObjectNode json(LeaderView picture) {
      ObjectNode object = Json.object();
      object.put("leader", picture.leader().value());
      object.put("since_slot", picture.view().slot());
      ArrayNode members = object.putArray("members");
      for (Member member : picture.members()) {
        members
            .addObject()
            .put("node", member.node().value())
            .put("address", picture.address(member))
            .put("part", member.part().word())
            .put("behind", picture.behind(member.node()))
            .put("alive", picture.isAlive(member.node()));
      }
      ArrayNode may = object.putArray("may_fail");
      picture.expendable().forEach(node -> may.add(node.value()));
      return object;
    }
  }

  /** The base class of the membership change commands. */
  abstract static class Change extends Subcommand {
    @Mixin private GroupOptions group;

    @Option(names = "--force", description = "Proceed even if the group may lose its quorum.")
    private boolean force;

    @Option(names = "--dry-run", description = "Print the plan without changing anything.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    abstract MemberChange change();

    @Override
    public Integer call() throws InterruptedException {
      MemberChange change = change();
      try (QuorateClient client = group.connect()) {
        MemberProgress progress =
            new MemberProgress(client, change, group.timeout(), spec().commandLine());
        return dryRun ? progress.wouldDo(force) : progress.run(force, json);
      }
    }
  }

  /** A node with its address, as in {@code n4=10.0.0.4:7101}. */
  record Place(NodeId node, String address) {
    static Place parse(String text) {
      int equals = text.indexOf('=');
      try {
        if (equals > 0) {
          return new Place(
              NodeId.of(text.substring(0, equals)),
              Endpoint.parse(text.substring(equals + 1)).toString());
        }
      } catch (IllegalArgumentException e) {
        throw CommandFailure.wrongUse("\"" + text + "\": " + e.getMessage());
      }
      throw CommandFailure.wrongUse(
          "\"" + text + "\" must have the form node=host:port, such as n4=10.0.0.4:7101");
    }
  }

  private static NodeId node(String name) {
    return Arguments.parse("", () -> NodeId.of(name));
  }

  @Command(
      name = "add",
      description = "Adds a replica to the group. Start it with quorate serve --join.",
      footer = {
        "",
        "The replica first copies the data, and becomes a voter once it has caught up. The change"
            + " continues if this command is interrupted."
      })
  static final class Add extends Change {
    @Parameters(
        paramLabel = "<node=host:port>",
        description = "The name and address of the new replica.")
    private String place;

    @Option(
        names = "--learner",
        description = "Add a non-voting member, which serves bounded and local reads.")
    private boolean learner;

    @Override
    MemberChange change() {
      Place given = Place.parse(place);
      return new MemberChange.Add(given.node(), given.address(), learner);
    }
  }

  @Command(
      name = "replace",
      description = "Replaces a running or failed replica with a new one.",
      footer = {
        "",
        "The new replica first copies the data, then atomically replaces the old one as a voter."
            + " Start it with quorate serve --join."
      })
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "<node>", description = "The replica to replace.")
    private String gone;

    @Parameters(
        index = "1",
        paramLabel = "<node=host:port>",
        description = "The name and address of the new replica.")
    private String place;

    @Override
    MemberChange change() {
      Place given = Place.parse(place);
      return new MemberChange.Replace(node(gone), given.node(), given.address());
    }
  }

  @Command(
      name = "remove",
      description = "Removes a replica from the group. Its process then exits.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "<node>", description = "The replica to remove.")
    private String gone;

    @Override
    MemberChange change() {
      return new MemberChange.Remove(node(gone));
    }
  }

  @Command(name = "move", description = "Changes the address of a replica.")
  static final class Move extends Change {
    @Parameters(
        index = "0",
        paramLabel = "<node>",
        description = "The replica whose address changes.")
    private String moved;

    @Parameters(index = "1", paramLabel = "<host:port>", description = "The new address.")
    private String address;

    @Override
    MemberChange change() {
      return new MemberChange.Move(node(moved), Place.parse(moved + "=" + address).address());
    }
  }
}
