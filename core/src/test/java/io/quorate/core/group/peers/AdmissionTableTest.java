// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import static io.quorate.core.group.peers.TestDirectory.ALL;
import static io.quorate.core.group.peers.TestDirectory.N1;
import static io.quorate.core.group.peers.TestDirectory.N2;
import static io.quorate.core.group.peers.TestDirectory.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What happens to a replica, by its directory and by the peer that it finds at a member's address.
 */
final class AdmissionTableTest {
  private static final GroupIdentity GROUP = GroupIdentity.of(100);
  private static final List<String> PEERS =
      List.of("same history", "other group", "switched", "recovered");

  @Test
  void logOnDisks() throws IOException {
    assertThat(page())
        .contains(table(false, "empty", "joining", "second group", "current", "stale", "foreign"));
  }

  @Test
  void logInAnObjectStore() throws IOException {
    assertThat(page()).contains(table(true, "empty", "current", "stale", "foreign"));
  }

  private static String page() throws IOException {
    return Files.readString(
        Path.of(System.getProperty("quorate.root"), "docs/protocol/lifecycle.md"));
  }

  private static String table(boolean store, String... directories) {
    var table = new StringBuilder();
    for (String directory : directories) {
      table.append("| ").append(directory);
      PEERS.forEach(peer -> table.append(" | ").append(outcome(store, directory, peer)));
      table.append(" |\n");
    }
    return table.toString();
  }

  private static String outcome(boolean store, String directory, String found) {
    TestDirectory original = member(store, N1, GROUP);
    TestDirectory peer = member(store, N2, GROUP);
    assertThat(original.dial(peer)).isTrue();
    byte[] copy = original.disk;
    assertThat((store ? original : original.restart()).dial(peer)).isTrue();
    TestDirectory self =
        switch (directory) {
          case "empty" -> member(store, N1, GroupIdentity.UNKNOWN);
          case "joining" -> new TestDirectory(N1, List.of());
          case "second group" -> memberThatMet(store, N1, N3, GroupIdentity.of(200));
          case "foreign" -> memberThatMet(store, N1, N2, GroupIdentity.of(200));
          default -> original;
        };
    if (directory.equals("stale") && !store) {
      self.disk = copy;
      self.restart();
    }
    if (found.equals("other group")) {
      peer = memberThatMet(store, N2, N1, GroupIdentity.of(300));
    } else if (found.equals("recovered") && store) {
      peer.replica.storeHistory(GroupHistory.of(GROUP).child(GroupIdentity.of(400)));
    } else if (found.equals("recovered")) {
      peer.forceRecovery(7);
    }
    assertThat(self.state()).as("while all peers are silent").isEmpty();

    boolean connected = found.equals("switched") ? self.dialIncompatible(peer) : self.dial(peer);

    assertThat(peer.state()).as("the peer that a %s directory dials", directory).isEmpty();
    return connected ? "connects" : self.state().isEmpty() ? "rejected" : self.state();
  }

  private static TestDirectory member(boolean store, NodeId name, GroupIdentity group) {
    var directory = new TestDirectory(name, ALL);
    return (store ? directory.onObjectStore() : directory).in(group);
  }

  private static TestDirectory memberThatMet(
      boolean store, NodeId name, NodeId peer, GroupIdentity group) {
    TestDirectory member = member(store, name, group);
    assertThat(member.dial(member(store, peer, group))).isTrue();
    return member;
  }
}
