// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;

/** A batch of admitted commands that has not yet been assigned a slot. */
public interface Proposal {

  /** Returns the number of commands. */
  int count();

  /** Returns the size of the encoded commands. */
  int sizeBytes();

  /** Returns true if the batch contains a command that switches the group to another backend. */
  default boolean switchesBackend() {
    return false;
  }

  /** Encodes the batch as the log entry at {@code slot}. May be called only once. */
  Entry seal(long slot, long epoch, long firstIndex, long timeNanos, ChainHash parent);
}
