// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.Trace;
import org.jspecify.annotations.Nullable;

/**
 * A base class for handling protocol outputs in write-only benchmarks. It throws an exception for
 * any output that is not expected from a healthy group.
 */
abstract class WritePathOutputSink implements Effects {
  @Override
  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    throw unexpected("load");
  }

  @Override
  public void notCommitted(long fromSlot, Refusal reason) {
    throw unexpected("notCommitted: " + reason);
  }

  @Override
  public void reject(Proposal proposal, Refusal reason) {
    throw unexpected("reject: " + reason);
  }

  @Override
  public void answer(long readId, long slot) {
    throw unexpected("answer");
  }

  @Override
  public void rejectRead(long readId, Refusal reason) {
    throw unexpected("rejectRead: " + reason);
  }

  @Override
  public void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    throw unexpected("readSnapshot");
  }

  @Override
  public void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes) {
    throw unexpected("writeSnapshot");
  }

  @Override
  public void install(SnapshotRef snapshot) {
    throw unexpected("install");
  }

  @Override
  public void adminDone(long requestId, @Nullable Refusal reason) {
    throw unexpected("adminDone");
  }

  @Override
  public void halt(String reason) {
    throw unexpected("halt: " + reason);
  }

  @Override
  public void trace(Trace trace) {}

  static IllegalStateException unexpected(String what) {
    return new IllegalStateException("unexpected protocol output: " + what);
  }
}
