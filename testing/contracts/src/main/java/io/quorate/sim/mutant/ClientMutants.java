// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Mutants that make a client report a wrong outcome or wrong events, on any backend. */
public final class ClientMutants {
  private static final String SESSION = "io.quorate.core.client.ClientSession";
  private static final String FAILURES = "io.quorate.core.client.SessionFailureHandler";
  private static final String CALL = "io.quorate.core.client.PendingSessionCommand";
  private static final String NONCES = "io.quorate.core.runtime.replica.SessionNonceChecker";
  private static final String ONE_SHOT = "io.quorate.core.client.RetryingCall";

  private ClientMutants() {}

  /**
   * Returns a mutant in which a session reports a rejected retry as not applied, although an
   * earlier attempt may have been applied.
   */
  public static SourceMutant sessionIgnoresOpenAttempt() {
    return SourceMutant.named("fail a session command after one rejection")
        .replace(
            FAILURES,
            "call.unresolvedSends == 0 || ++call.rejections >= replicas",
            "++call.rejections > 0")
        .replace(
            CALL,
            "ClientErrorMapper.afterUnansweredAttempt(refusal)",
            "ClientErrorMapper.ofCommand(refusal)");
  }

  /**
   * Returns a mutant in which an idempotent command is reported as not applied, although an earlier
   * attempt may have been applied.
   */
  public static SourceMutant oneShotIgnoresOpenAttempt() {
    return SourceMutant.named("fail an idempotent command after one rejection")
        .replace(ONE_SHOT, "otherAttemptOpen = maybeApplied;", "otherAttemptOpen = false;");
  }

  /**
   * Returns a mutant in which a command is reported as not applied, although another client can
   * resubmit it with its retry ticket.
   */
  public static SourceMutant ticketIgnored() {
    return SourceMutant.named("report a command with a ticket as not applied")
        .replace(SESSION, "call.hasRetryTicket = true;", "");
  }

  /**
   * Returns a mutant that reports a skipped command as applied. A command can be skipped when
   * another client resubmits a later command of the same session with a retry ticket.
   */
  public static SourceMutant skippedIsApplied() {
    return SourceMutant.named("report a skipped command as applied")
        .replace(
            FAILURES,
            "onResponse(sequence, null, ClientErrorMapper.ofCommand(refusal));",
            """
            onResponse(sequence, null, ClientErrorMapper.ofCommand(
                refusal.code() == RefusalCode.STALE_SEQUENCE
                    ? Refusal.of(RefusalCode.RESULT_DROPPED, refusal.text())
                    : refusal));
            """);
  }

  /**
   * Returns a mutant in which the client retries a {@code submitAs} command when the response is
   * late.
   */
  public static SourceMutant epochCommandRetried() {
    return SourceMutant.named("retry submitAs")
        .replace(
            "io.quorate.core.client.LogClient",
            "RetryingCall.Kind.COMMAND_ONCE",
            "RetryingCall.Kind.COMMAND");
  }

  /**
   * Returns a mutant in which a replica that has loaded a snapshot does not notify watchers that
   * earlier events are unavailable.
   */
  public static SourceMutant eventsSilentlyLost() {
    return SourceMutant.named("do not report missing events after loading a snapshot")
        .replace("io.quorate.core.events.EventRingBuffer", "droppedThrough = lastDropped;", "");
  }

  /** Returns a mutant that accepts a session id that a rollback has given to another client. */
  public static SourceMutant nonceIgnored() {
    return SourceMutant.named("ignore the nonce of a session")
        .replace(NONCES, "return Verdict.REUSED;", "return Verdict.SAFE;");
  }

  /** Returns a mutant that logs a command before the replica knows who owns its session id. */
  public static SourceMutant unknownSessionTrusted() {
    return SourceMutant.named("log commands of a session that is not applied yet")
        .replace(NONCES, "applied ? Verdict.SAFE : Verdict.UNKNOWN", "Verdict.SAFE");
  }

  /** Returns a mutant in which a command that is refused on full disks blocks its session. */
  public static SourceMutant fullDiskRetried() {
    return SourceMutant.named("retry commands on full disks")
        .replace(
            "io.quorate.core.client.RefusalAction", "DISK_FULL -> SKIP", "DISK_FULL -> THROTTLE");
  }

  /** Returns a mutant whose snapshots omit the retained events. */
  public static SourceMutant eventsNotSaved() {
    return SourceMutant.named("omit the events from snapshots")
        .replace("io.quorate.core.apply.Applier", "events.snapshot()", "null");
  }
}
