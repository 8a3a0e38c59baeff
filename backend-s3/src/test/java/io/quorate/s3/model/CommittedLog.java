// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.SafetyViolationException.Invariant;

/**
 * The reference log and the outcomes that clients have observed. It is hidden from the replicas and
 * used only to check invariants.
 */
final class CommittedLog {
  private final byte[] commands;
  private final byte[] epochs;
  private int last;
  private int observed;
  private int denied;

  CommittedLog(int slots) {
    this.commands = new byte[slots + 1];
    this.epochs = new byte[slots + 1];
  }

  private CommittedLog(CommittedLog other) {
    this.commands = other.commands.clone();
    this.epochs = other.epochs.clone();
    this.last = other.last;
    this.observed = other.observed;
    this.denied = other.denied;
  }

  CommittedLog copy() {
    return new CommittedLog(this);
  }

  int last() {
    return last;
  }

  int epochOf(int slot) {
    return epochs[slot];
  }

  /** Returns the highest slot that a client has observed through an acknowledgement or a read. */
  int observed() {
    return observed;
  }

  void append(int epoch, int command) {
    last++;
    commands[last] = (byte) command;
    epochs[last] = (byte) epoch;
    checkNotCommitted();
  }

  /** Records that a command was acknowledged at the given slot. */
  void acknowledge(int slot, int command) {
    checkLogged(Invariant.ACKNOWLEDGED_IS_LOGGED, slot, command);
    observe(slot);
  }

  /** Records that a read observed the given slot. */
  void observe(int slot) {
    observed = Math.max(observed, slot);
  }

  /** Records that a client was notified that the command will never commit. */
  void reportNotCommitted(int command) {
    denied |= 1 << command;
    checkNotCommitted();
  }

  private void checkNotCommitted() {
    for (int slot = 1; slot <= last; slot++) {
      if ((denied >> commands[slot] & 1) != 0) {
        throw new SafetyViolationException(
            Invariant.NOT_COMMITTED_IS_NOT_LOGGED,
            "command " + commands[slot] + " at slot " + slot);
      }
    }
  }

  /** Checks that a command applied by a replica matches the log. */
  void checkApplied(int slot, int command) {
    checkLogged(Invariant.APPLIED_IS_LOGGED, slot, command);
  }

  private void checkLogged(Invariant invariant, int slot, int command) {
    if (slot > last || commands[slot] != command) {
      throw new SafetyViolationException(
          invariant,
          "expected command "
              + command
              + " at slot "
              + slot
              + ", but the log has "
              + describeSlot(slot));
    }
  }

  private String describeSlot(int slot) {
    return slot > last ? "nothing" : "command " + commands[slot];
  }

  void addTo(StateFingerprint all) {
    all.addAll(commands).addAll(epochs).add(last | observed << 8).add(denied);
  }
}
