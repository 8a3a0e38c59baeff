// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.util.List;
import java.util.Optional;

/**
 * A lock or election that is in use.
 *
 * @param name the name of the lock
 * @param holder the holder, or empty during a handover and after a recovery
 * @param revoked whether the holder was {@linkplain FencedLock#revoke revoked}
 * @param waiters the names of the waiters, in order. A dead one can remain until its turn comes
 */
public record LockStatus(
    String name, Optional<Holder> holder, boolean revoked, List<String> waiters) {
  /** Creates a status with a copy of the waiters. */
  public LockStatus {
    waiters = List.copyOf(waiters);
  }
}
