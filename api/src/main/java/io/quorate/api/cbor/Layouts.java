// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import org.jspecify.annotations.Nullable;

/** The layouts of the commands, results and queries of a state machine or a client. */
public record Layouts(Layout commands, Layout results, Layout queries) {
  /** The layouts of untyped code. */
  public static final Layouts NONE = new Layouts(Layout.NONE, Layout.NONE, Layout.NONE);

  /**
   * Describes why code with these layouts cannot follow code with the logged ones, or returns null.
   * Queries and results are included, because running clients keep using them. Their type may be
   * replaced with one that old clients cannot decode, such as a string with a record.
   */
  public @Nullable String conflictWithLog(Layouts logged) {
    String conflict = logged.commands.conflictWith("the log", commands, "this code");
    if (conflict == null && results.mayBeMistakenFor(logged.results)) {
      conflict = logged.results.conflictWith("the log", results, "this code");
    }
    if (conflict == null && queries.mayBeMistakenFor(logged.queries)) {
      conflict = logged.queries.conflictWith("the log", queries, "this code");
    }
    return conflict;
  }
}
