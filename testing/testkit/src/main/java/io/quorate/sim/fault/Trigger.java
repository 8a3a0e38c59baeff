// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.Locale;

/**
 * A condition that starts a fault. In a script, it appears between {@code when} and the fault:
 *
 * <pre>
 * when n2 leads crash n2
 * when n2 leads after 2s crash n2 for 1s
 * when another leads isolate leader
 * when an entry is committed partition n1+n2
 * when n1 sends RequestVote crash n1
 * </pre>
 *
 * @param who a replica, {@code somebody} for any replica, or {@code another} for any but the
 *     previous leader
 * @param deed the action to wait for
 * @param message the message type to wait for, or empty for other actions
 */
public record Trigger(String who, Deed deed, String message) {
  /** An action of a replica that can trigger a fault. */
  public enum Deed {
    /** The replica becomes leader. */
    LEADS,
    /** The replica learns that an entry is committed. */
    COMMITS,
    /** The replica sends a message of a given type. */
    SENDS;

    private String keyword() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final String ANY_COMMIT = "an entry is committed";

  /** A parsed condition and the index of the next word. */
  record ParseResult(Trigger trigger, int next) {}

  /** Parses the condition that starts at word {@code at}. */
  static ParseResult parse(String[] words, int at, String line) {
    if (at + 4 <= words.length
        && String.join(" ", words[at], words[at + 1], words[at + 2], words[at + 3])
            .equalsIgnoreCase(ANY_COMMIT)) {
      return new ParseResult(new Trigger("somebody", Deed.COMMITS, ""), at + 4);
    }
    for (Deed action : Deed.values()) {
      int more = action == Deed.SENDS ? 3 : 2;
      if (at + more <= words.length && words[at + 1].equalsIgnoreCase(action.keyword())) {
        String subject = words[at].toLowerCase(Locale.ROOT);
        if (!subject.matches("n[1-9]|somebody")
            && !(subject.equals("another") && action == Deed.LEADS)) {
          break;
        }
        String message = action == Deed.SENDS ? words[at + 2] : "";
        return new ParseResult(new Trigger(subject, action, message), at + more);
      }
    }
    throw new IllegalArgumentException(
        "\""
            + line
            + "\" has no valid trigger; use 'when n2 leads', 'when another leads', 'when n2"
            + " commits', 'when an entry is committed' or 'when n2 sends MESSAGE'");
  }

  @Override
  public String toString() {
    if (deed == Deed.COMMITS && who.equals("somebody")) {
      return ANY_COMMIT;
    }
    return who + " " + deed.keyword() + (message.isEmpty() ? "" : " " + message);
  }
}
