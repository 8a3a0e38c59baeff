// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.SessionOptions;
import io.quorate.core.log.Bytes;

/**
 * The reserved rows of the session table that record the active version of the state machine: one
 * row per activation, with the version in its nonce. Earlier releases replicate these rows and keep
 * them in snapshots without understanding them. The highest version is active, or 1 if there is no
 * row.
 */
final class StateMachineVersionRecords {
  /** The active version of a group that has never been upgraded. */
  static final int INITIAL = 1;

  /**
   * The upper 64 bits of the session nonces that are reserved for state machine versions:
   * "version:" in ASCII.
   */
  private static final long RESERVED = 0x76657273696f6e3aL;

  /**
   * The session timeout of the rows that record a state machine version. It is about 146 years, so
   * that they never expire.
   */
  private static final long TTL_NANOS = 1L << 62;

  private StateMachineVersionRecords() {}

  /**
   * Returns the payload of the command that activates a state machine version. The command is
   * idempotent.
   */
  static byte[] proposal(int version) {
    Nonce nonce = new Nonce(RESERVED, version);
    return new OpenSessionCommand(nonce, SessionOptions.Order.SUBMISSION, TTL_NANOS).encode();
  }

  /**
   * Returns true if an open-session payload uses a nonce that is reserved for activating a state
   * machine version.
   */
  static boolean isProposal(byte[] payload, int offset, int payloadBytes) {
    return payloadBytes == OpenSessionCommand.BYTES
        && Bytes.getLong(payload, offset + OpenSessionCommand.NONCE_AT) == RESERVED;
  }

  /** Returns the state machine version encoded in a reserved nonce, or 0 for any other nonce. */
  static int versionOf(Nonce nonce) {
    return nonce.high() == RESERVED ? (int) nonce.low() : 0;
  }
}
