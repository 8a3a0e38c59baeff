// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.coordination.CoordinationStateMachine.RESULTS;

import io.quorate.api.error.CommandRejected;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Encodes a whole map into an array of the exact size. A growing buffer would need three times the
 * map's size, which a replica's heap need not have.
 */
final class LargeResult extends ByteArrayOutputStream {
  /** The default of {@code grpc.message}. */
  private static final int MIB_MAX = 80;

  private LargeResult(int bytes) {
    super(bytes);
  }

  static byte[] encode(Result result) {
    try {
      var counter = new DataOutputStream(OutputStream.nullOutputStream());
      RESULTS.encodeTo(result, counter);
      if (counter.size() > MIB_MAX << 20) {
        throw new CommandRejected(
            "MAP_TOO_LARGE",
            "entries() and watch() read at most "
                + MIB_MAX
                + " MiB, but this map has "
                + Math.ceilDiv(counter.size(), 1 << 20)
                + " MiB. Read single keys, or split the map");
      }
      var out = new LargeResult(counter.size());
      RESULTS.encodeTo(result, out);
      return out.buf;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
