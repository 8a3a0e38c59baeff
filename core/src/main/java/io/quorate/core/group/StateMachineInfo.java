// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

/**
 * The part of a handshake that describes the sender's state machine.
 *
 * @param version the highest version that its code supports
 * @param verifiesResults whether it compares results with its peers
 */
public record StateMachineInfo(int version, boolean verifiesResults) {
  /** The value for a peer that does not describe its state machine. */
  public static final StateMachineInfo NONE = new StateMachineInfo(0, false);
}
