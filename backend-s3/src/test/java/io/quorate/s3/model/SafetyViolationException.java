// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** Thrown when the model violates a safety invariant. */
final class SafetyViolationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The safety invariants of the protocol. */
  enum Invariant {
    /** Every acknowledged command is in the log at its acknowledged slot. */
    ACKNOWLEDGED_IS_LOGGED,
    /** A command reported as not committed is never in the log. */
    NOT_COMMITTED_IS_NOT_LOGGED,
    /** An epoch begins where the committed log ends. */
    EPOCH_BEGINS_AT_THE_END,
    /** Replicas apply only entries of the committed log. */
    APPLIED_IS_LOGGED,
    /** A linearizable read sees every write that a client observed before the read started. */
    READS_ARE_FRESH,
    /** A leader's slots contain only its own entries, or fence markers. */
    SLOTS_HAVE_ONE_WRITER
  }

  private final Invariant invariant;

  SafetyViolationException(Invariant invariant, String what) {
    super(invariant + ": " + what, null, false, false);
    this.invariant = invariant;
  }

  Invariant invariant() {
    return invariant;
  }
}
