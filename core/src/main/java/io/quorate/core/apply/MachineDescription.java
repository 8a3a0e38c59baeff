// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.StateMachineNames;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The name and record layouts of a state machine, and the payload of {@link CommandKind#MACHINE}. A
 * leader logs its own ahead of a command, unless that is already the latest one.
 *
 * <pre>
 * bytes
 *   4+n  name
 *   4+n  each of the layouts of the commands, results and queries; see {@link Layout#encode}
 * </pre>
 */
public record MachineDescription(String name, Layouts layouts) {
  static final String FIX =
      "Restore the order and types of the components, and add new ones at the end";

  /** Describes a state machine. */
  public static MachineDescription of(StateMachine machine) {
    return new MachineDescription(machine.name(), RecordClasses.layoutsOf(machine));
  }

  /** Returns the descriptions in a log entry. */
  public static List<MachineDescription> in(Entry entry) {
    return Slab.payloads(entry, CommandKind.MACHINE).stream()
        .map(MachineDescription::decode)
        .toList();
  }

  /** Returns why this code cannot continue a log with the given description, or null if it can. */
  @Nullable String mismatchWith(MachineDescription logged) {
    if (!StateMachineNames.matches(logged.name, name)) {
      return "the log belongs to the state machine "
          + logged.name
          + ", not to "
          + name
          + ". "
          + StateMachineNames.mismatchAdvice(logged.name);
    }
    String conflict = layouts.conflictWithLog(logged.layouts);
    return conflict == null ? null : conflict + ". " + FIX;
  }

  /** Encodes the description. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putText(name).putBytes(layouts.commands().encode());
    return out.putBytes(layouts.results().encode()).putBytes(layouts.queries().encode()).toBytes();
  }

  /** Decodes a description, or throws {@link IllegalArgumentException}. */
  public static MachineDescription decode(byte[] bytes) {
    var in = ByteReader.of(bytes, "the state machine's description");
    String name = in.getText();
    var layouts =
        new Layouts(
            Layout.decode(in.getBytes()),
            Layout.decode(in.getBytes()),
            Layout.decode(in.getBytes()));
    in.end();
    return new MachineDescription(name, layouts);
  }
}
