// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import java.util.stream.Collectors;

/** Builds the error messages that report a diverged state machine to the operator. */
public final class DivergenceErrorMessages {
  private static final String ACCEPT =
      "If only results changed and the state is correct, stop the replica and run 'quorate admin"
          + " accept'";

  private DivergenceErrorMessages() {}

  /** Returns the message for a replica that halts because a majority has different results. */
  public static String of(MajorityResultChecker.Diverged verdict) {
    return "this replica has diverged: "
        + verdict.difference().describe()
        + " differs from the value computed by "
        + verdict.majority().stream().map(NodeId::value).collect(Collectors.joining(" and "))
        + ". If you deployed new application code, roll it back, and make the new"
        + " behavior conditional on context.version(). Otherwise, fix the cause and"
        + " restart the replica, or run 'quorate admin repair'. "
        + ACCEPT
        + ". See docs/using/changing-your-state-machine.md";
  }

  /**
   * Returns the message for a replica that rejects clients until a majority resolves a mismatch.
   *
   * @param answered whether this replica answered the command as the leader
   */
  public static String of(MajorityResultChecker.UnresolvedMismatch verdict, boolean answered) {
    return verdict.difference().describe()
        + " differs from the value computed by "
        + verdict.peer()
        + ", and no majority agrees with either replica. "
        + (answered ? "This replica returned its result to the client. " : "")
        + "Start any voters that are down, or keep one replica's state with 'quorate admin accept'."
        + " See 'No majority agrees' in docs/using/changing-your-state-machine.md";
  }

  /** Returns the warning of a follower whose state differs although its results agree. */
  public static String ofState(NodeId leader) {
    return "the state differs from that of "
        + leader
        + ", although their results agree. The state machine is not deterministic, or it writes"
        + " equal states differently. See 'States differ, but results are equal' in"
        + " docs/using/changing-your-state-machine.md";
  }

  /**
   * Returns the message for a replica that halts because replaying the log produced different
   * results.
   */
  public static String ofReplay(Divergence difference) {
    return "replaying the log produced different results: "
        + difference.describe()
        + " differs from the original execution. No data was changed, so you can roll"
        + " back to the previous application code. To change application logic, increase"
        + " StateMachine.version() and keep the old behavior until context.version()"
        + " reaches the new version. "
        + ACCEPT
        + ". If the code is unchanged, see 'A replica has"
        + " diverged' in docs/using/changing-your-state-machine.md";
  }
}
