// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import io.quorate.core.session.GroupMetadata;
import io.quorate.sim.workload.KvWorkload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The text that the lab shows for each log entry, such as {@code x=1} or {@code no-op}. */
final class LogEntryLabels {
  private record Position(long epoch, long slot) {}

  private final Map<Position, String> labels = new LinkedHashMap<>();

  void add(Entry entry) {
    labels.computeIfAbsent(new Position(entry.epoch(), entry.slot()), _ -> label(entry));
  }

  /** Returns the labels by epoch and slot, with keys such as {@code 1/4}. */
  Map<String, String> byPosition() {
    Map<String, String> all = new LinkedHashMap<>();
    labels.forEach((position, label) -> all.put(position.epoch() + "/" + position.slot(), label));
    return all;
  }

  private static String label(Entry entry) {
    try {
      entry.verifyBody();
    } catch (CorruptEntry e) {
      return "corrupt";
    }
    return switch (entry.kind()) {
      case TAKEOVER -> "no-op";
      case CONFIGURATION -> describeConfiguration(Configuration.decode(entry.body()));
      case COMMANDS -> describeCommands(entry);
    };
  }

  private static String describeConfiguration(Configuration members) {
    if (members.isJoint()) {
      return "joint";
    }
    for (Member member : members.members()) {
      if (member.part() == Part.JOINING || member.part() == Part.LEAVING) {
        return (member.part() == Part.JOINING ? "add " : "remove ") + member.node();
      }
    }
    return "config";
  }

  /** Labels a session's command. Only scripted commands show their sequence number. */
  static String numbered(byte[] command, long sequence) {
    String label = KvWorkload.label(command);
    return label.startsWith("x") ? label + " #" + sequence : label;
  }

  private static String describeCommands(Entry entry) {
    List<String> commands = new ArrayList<>();
    Slab.Cursor cursor = new Slab.Cursor().reset(entry);
    boolean opensSession = false;
    while (cursor.advance()) {
      opensSession |=
          cursor.kind() == CommandKind.OPEN_SESSION
              && !GroupMetadata.isProposal(cursor.payload(), 0, cursor.payloadBytes());
      if (cursor.kind() == CommandKind.SESSION) {
        commands.add(numbered(cursor.payload(), cursor.sequence()));
      } else if (cursor.kind() == CommandKind.PLAIN) {
        commands.add(KvWorkload.label(cursor.payload()));
      }
    }
    return switch (commands.size()) {
      case 0 -> opensSession ? "session" : "setup";
      case 1 -> commands.getFirst();
      default -> commands.size() + " ops";
    };
  }
}
