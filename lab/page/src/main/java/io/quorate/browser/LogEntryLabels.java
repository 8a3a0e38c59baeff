// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.core.log.CommandKind;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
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
    labels.computeIfAbsent(new Position(entry.epoch(), entry.slot()), unused -> label(entry));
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
      case CONFIGURATION -> "config";
      case COMMANDS -> describeCommands(entry);
    };
  }

  private static String describeCommands(Entry entry) {
    List<String> commands = new ArrayList<>();
    Slab.Cursor cursor = new Slab.Cursor().reset(entry);
    while (cursor.advance()) {
      if (cursor.kind() == CommandKind.SESSION || cursor.kind() == CommandKind.PLAIN) {
        commands.add(KvWorkload.label(cursor.payload()));
      }
    }
    return switch (commands.size()) {
      case 0 -> "setup";
      case 1 -> commands.getFirst();
      default -> commands.size() + " ops";
    };
  }
}
