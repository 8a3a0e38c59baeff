// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;

/**
 * The replay of the entries that a replica found in its log at startup. The applied state is
 * outdated until the replay ends. Handshakes must not rely on it, because an operator may have
 * deleted the members file that held the later state.
 */
public record StartupReplay(long lastSlot, long lastEpoch) {
  /** Returns true once the entries have been applied, or replaced by those of a later leader. */
  boolean isComplete(Applier applier) {
    return applier.appliedSlot() >= lastSlot || applier.appliedEpoch() > lastEpoch;
  }
}
