// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.cli.support.Table;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.protocol.ServingState;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The membership subcommands of {@code quorate admin}: {@code members}, {@code add}, {@code
 * replace}, {@code remove} and {@code move}.
 */
final class MemberCommands {
  private MemberCommands() {}

  @Command(
      name = "members",
      description = "Lists the members and shows which can fail without a loss of quorum.")
  static final class ListMembers extends ClientCommand {

    @Option(names = "--json", description = "Print one JSON object instead of a table.")
    private boolean json;

    @Override
    protected int run(QuorateClient client) throws InterruptedException {
      LeaderMembershipView view = LeaderMembershipView.of(client, group.timeout());
      PrintWriter out = out();
      if (json) {
        out.println(toJson(view));
      } else {
        Table table = new Table("NODE", "ADDRESS", "ROLE", "BEHIND", "ALIVE");
        for (Member member : view.members()) {
          table.add(
              member.node().value(),
              view.address(member),
              member.part().word(),
              view.formatLag(member.node()),
              describeLiveness(view, member.node()));
        }
        table.print(out);
        out.println(view.describeLastChange() + "; " + view.describeFaultTolerance());
      }
      return 0;
    }

    private static String describeLiveness(LeaderMembershipView view, NodeId node) {
      if (!view.isAlive(node)) {
        return "no";
      }
      ServingState state = view.servingState(node);
      return state == ServingState.SERVING ? "yes" : "yes, but " + state.word();
    }

    private static ObjectNode toJson(LeaderMembershipView view) {
      ObjectNode object = Json.object();
      object.put("leader", view.leader().value());
      object.put("since_slot", view.view().slot());
      ArrayNode members = object.putArray("members");
      for (Member member : view.members()) {
        members
            .addObject()
            .put("node", member.node().value())
            .put("address", view.address(member))
            .put("part", member.part().word())
            .put("behind", view.formatLag(member.node()))
            .put("alive", view.isAlive(member.node()));
      }
      ArrayNode mayFail = object.putArray("may_fail");
      view.tolerableFailures().forEach(node -> mayFail.add(node.value()));
      return object;
    }
  }

  /** The base class of the membership change commands. */
  abstract static class MembershipChangeCommand extends Subcommand {
    @Mixin private GroupConnectionOptions group;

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
        MembershipChangeRunner progress =
            new MembershipChangeRunner(client, change, group.timeout(), out(), err());
        return dryRun ? progress.dryRun(force) : progress.run(force, json);
      }
    }
  }

  /** A node with its address, as in {@code n4=10.0.0.4:7101}. */
  record NodeAddress(NodeId node, String address) {
    static NodeAddress parse(String text) {
      int equals = text.indexOf('=');
      try {
        if (equals > 0) {
          return new NodeAddress(
              NodeId.of(text.substring(0, equals)),
              Endpoint.parse(text.substring(equals + 1)).toString());
        }
      } catch (IllegalArgumentException e) {
        throw CommandException.usageError("\"" + text + "\": " + e.getMessage());
      }
      throw CommandException.usageError(
          "\"" + text + "\" must have the form node=host:port, such as n4=10.0.0.4:7101");
    }
  }

  private static NodeId node(String name) {
    return ArgumentUtils.parse("", () -> NodeId.of(name));
  }

  @Command(
      name = "add",
      description =
          "Adds a replica to the group. Start the new replica with 'quorate serve --join'.",
      footer = {
        "",
        "The replica first copies the data, and becomes a voter once it has caught up. The change"
            + " continues if this command is interrupted."
      })
  static final class AddMember extends MembershipChangeCommand {
    @Parameters(
        paramLabel = "<node=host:port>",
        description = "The name and address of the new replica.")
    private String nodeAddress;

    @Option(
        names = "--learner",
        description =
            "Add the replica as a non-voting member, which can serve bounded-staleness and"
                + " local reads.")
    private boolean learner;

    @Override
    MemberChange change() {
      NodeAddress given = NodeAddress.parse(nodeAddress);
      return new MemberChange.Add(given.node(), given.address(), learner);
    }
  }

  @Command(
      name = "replace",
      description = "Replaces a running or failed replica with a new one.",
      footer = {
        "",
        "The new replica first copies the data, then atomically replaces the old one as"
            + " a voter. Start the new replica with 'quorate serve --join'."
      })
  static final class ReplaceMember extends MembershipChangeCommand {
    @Parameters(index = "0", paramLabel = "<node>", description = "The replica to replace.")
    private String removed;

    @Parameters(
        index = "1",
        paramLabel = "<node=host:port>",
        description = "The name and address of the new replica.")
    private String nodeAddress;

    @Override
    MemberChange change() {
      NodeAddress given = NodeAddress.parse(nodeAddress);
      return new MemberChange.Replace(node(removed), given.node(), given.address());
    }
  }

  @Command(
      name = "remove",
      description = "Removes a replica from the group. The removed replica shuts down.")
  static final class RemoveMember extends MembershipChangeCommand {
    @Parameters(paramLabel = "<node>", description = "The replica to remove.")
    private String removed;

    @Override
    MemberChange change() {
      return new MemberChange.Remove(node(removed));
    }
  }

  @Command(name = "move", description = "Changes the address of a replica.")
  static final class MoveMember extends MembershipChangeCommand {
    private static final int CONNECT_MILLIS = 2_000;

    @Parameters(
        index = "0",
        paramLabel = "<node>",
        description = "The replica whose address changes.")
    private String moved;

    @Parameters(index = "1", paramLabel = "<host:port>", description = "The new address.")
    private String address;

    @Override
    MemberChange change() {
      return new MemberChange.Move(node(moved), NodeAddress.parse(moved + "=" + address).address());
    }

    @Override
    public Integer call() throws InterruptedException {
      int status = super.call();
      // This is no error, because the address may be announced while the replica is stopped.
      if (!acceptsConnections(Endpoint.parse(address))) {
        warn(
            "cannot connect to %s. Start %s there, or repeat the command with the right address"
                .formatted(address, moved));
      }
      return status;
    }

    private static boolean acceptsConnections(Endpoint endpoint) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
        return true;
      } catch (IOException e) {
        return false;
      }
    }
  }
}
