// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.trace;

/** The kind of a trace line. */
public enum TraceKind {
  /** A message left a replica. */
  SEND("send"),
  /** A message reached a replica. */
  DELIVER("recv"),
  /** The network lost a message. */
  DROP("lost"),
  /** A change became durable. */
  PERSIST("disk"),
  /** A replica learnt that a slot is committed. */
  COMMIT("commit"),
  /** A replica's role, epoch or leader changed. */
  ROLE("role"),
  /** A snapshot was taken, sent, received or installed. */
  SNAPSHOT("snap"),
  /** A replica started, crashed, paused, resumed or halted. */
  LIFE("life"),
  /** A fault was injected. */
  FAULT("FAULT"),
  /** A client sent a request. */
  CALL("call"),
  /** A client received a response. */
  REPLY("reply"),
  /** A protocol core emitted a diagnostic message. */
  NOTE("note"),
  /** An invariant was violated. */
  VIOLATION("VIOLATION"),
  /** A request to the object store was sent, executed or answered. */
  STORE("store"),
  /** An effect was attempted, or reached its receiver. */
  EFFECT("effect"),
  /** A protocol core ignored a message and reported why. */
  IGNORED("ignore");

  private final String label;

  TraceKind(String label) {
    this.label = label;
  }

  /** Returns the label shown in traces. */
  public String word() {
    return label;
  }
}
