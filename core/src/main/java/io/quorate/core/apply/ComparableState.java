// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.outbox.FrozenOutbox;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the replicated state that must be equal on replicas whose results differ. Cached
 * results, events and the payloads of timers and effects are outputs like results, and are omitted.
 */
record ComparableState(
    byte @Nullable [] digest, @Nullable FrozenOutbox outbox, SnapshotSource state)
    implements SnapshotSource {
  @Override
  public void writeTo(OutputStream out) throws IOException {
    CapturedSnapshot.writeRecord(out, digest == null ? new byte[0] : digest);
    for (int i = 0; outbox != null && i < outbox.count(); i++) {
      out.write(outbox.identity(i));
    }
    state.writeForComparison(out);
  }

  @Override
  public void close() {
    state.close();
  }
}
