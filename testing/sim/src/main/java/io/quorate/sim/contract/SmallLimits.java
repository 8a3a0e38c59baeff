// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.runtime.RuntimeLimits;

/** Runtime limits with which a short scenario takes snapshots and reads entries from disk. */
public final class SmallLimits {

  private SmallLimits() {}

  /** Returns the default limits with custom settings for snapshots and the log cache. */
  public static RuntimeLimits of(long snapshotEveryLogBytes, int kept, long tailBytesMax) {
    RuntimeLimits d = RuntimeLimits.DEFAULT;
    return new RuntimeLimits(
        d.commandBytesMax(),
        d.inFlightBytesMax(),
        d.batchBytesMax(),
        d.batchCommandsMax(),
        d.readsWaitingMax(),
        d.readTimeout(),
        d.inboxMessagesMax(),
        d.applyBacklogBytesMax(),
        snapshotEveryLogBytes,
        kept,
        tailBytesMax,
        d.sessionsMax(),
        d.sessionExpireAfter(),
        d.scrubEvery());
  }
}
