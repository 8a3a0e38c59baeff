// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Mutants that make a client report a wrong outcome or wrong events, on any backend. */
public final class ClientMutants {
  private static final String SESSION = "io.quorate.core.client.ClientSession";
  private static final String CALL = "io.quorate.core.client.SessionCall";
  private static final String ONE_SHOT = "io.quorate.core.client.OneShot";

  private ClientMutants() {}

  /** A session reports a refused retry as not applied, although an earlier attempt is open. */
  public static SourceMutant sessionIgnoresOpenAttempt() {
    return SourceMutant.named("let one refusal decide a session command")
        .replace(
            SESSION,
            "call.openSends == 0 || ++call.rejections >= replicas",
            "++call.rejections > 0")
        .replace(CALL, "Errors.afterOpenAttempt(refusal)", "Errors.ofCommand(refusal)");
  }

  /** An idempotent command ends as not applied, although an earlier attempt is open. */
  public static SourceMutant oneShotIgnoresOpenAttempt() {
    return SourceMutant.named("let one refusal decide an idempotent command")
        .replace(ONE_SHOT, "otherAttemptOpen = maybeApplied;", "otherAttemptOpen = false;");
  }

  /** A command ends as not applied, although another client can repeat its ticket. */
  public static SourceMutant ticketIgnored() {
    return SourceMutant.named("report a command with a ticket as not applied")
        .replace(SESSION, "call.ticketed = true;", "");
  }

  /** A command that a repeated ticket skipped ends as applied. */
  public static SourceMutant skippedIsApplied() {
    return SourceMutant.named("report a skipped command as applied")
        .replace(
            SESSION,
            "answered(sequence, null, Errors.ofCommand(refusal));",
            """
            answered(sequence, null, Errors.ofCommand(
                refusal.code() == RefusalCode.STALE_SEQUENCE
                    ? Refusal.of(RefusalCode.RESULT_DROPPED, refusal.text())
                    : refusal));
            """);
  }

  /** A command of {@code submitAs} is sent again when its answer is late. */
  public static SourceMutant epochCommandRetried() {
    return SourceMutant.named("retry submitAs")
        .replace(
            "io.quorate.core.client.LogClient",
            "OneShot.Kind.COMMAND_ONCE",
            "OneShot.Kind.COMMAND");
  }

  /** A replica that loaded a snapshot does not report that it lacks the events before it. */
  public static SourceMutant eventsSilentlyLost() {
    return SourceMutant.named("hide the events that a snapshot replaced")
        .replace(
            "io.quorate.core.events.EventRing",
            "gone = new Origin(appliedIndex, Integer.MAX_VALUE);",
            "");
  }
}
