// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.raft.message.RaftMessage;
import io.quorate.s3.message.S3Message;
import io.quorate.vsr.message.VsrMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventDescriptionsTest {
  private static List<String> messageTypeNames(Class<?> type) {
    List<String> names = new ArrayList<>();
    if (type.isSealed()) {
      for (Class<?> each : type.getPermittedSubclasses()) {
        names.addAll(messageTypeNames(each));
      }
    } else {
      names.add(type.getSimpleName());
    }
    return names;
  }

  @Test
  void everyMessageIsExplained() {
    Map<String, Class<? extends ProtocolMessage>> protocols =
        Map.of(
            "raft", RaftMessage.class,
            "vsr", VsrMessage.class,
            "paxos", PaxosMessage.class,
            "s3", S3Message.class);
    protocols.forEach((protocol, messages) ->
        assertThat(messageTypeNames(messages))
            .hasSizeGreaterThan(5)
            .allSatisfy(name ->
                assertThat(EventDescriptions.describeMessage(protocol, name + "[x=1]"))
                    .as(name)
                    .contains("{at}", "{peer}")));
  }

  @Test
  void citedRulesAreDocumented() throws IOException {
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      Path pages = Path.of(System.getProperty("quorate.root"), "docs/protocol");
      List<String> lines = new ArrayList<>(Files.readAllLines(pages.resolve(protocol + ".md")));
      if (!protocol.equals("s3")) {
        lines.addAll(Files.readAllLines(pages.resolve("shared-rules.md")));
      }
      assertThat(lines)
          .containsAll(
              ProtocolRuleMapper.of(protocol).stream()
                  .map(rule -> "### " + rule.getLast())
                  .toList());
    }
  }
}
