// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.log.SnapshotRef;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** A snapshot of an applier, in memory. */
@SuppressWarnings("ArrayRecordComponent") // Tests compare the bytes, not the records.
record TestSnapshot(SnapshotRef ref, byte[] bytes) {
  static TestSnapshot of(Applier applier) throws IOException {
    return write(applier.capture());
  }

  /** Writes and closes a capture. */
  static TestSnapshot write(CapturedSnapshot capture) throws IOException {
    try (capture) {
      var out = new ByteArrayOutputStream();
      capture.writeTo(out);
      return new TestSnapshot(capture.draft("s"), out.toByteArray());
    }
  }

  InputStream open() {
    return new ByteArrayInputStream(bytes);
  }

  Applier restoreInto(Applier applier) throws IOException {
    applier.restore(ref, open());
    return applier;
  }
}
