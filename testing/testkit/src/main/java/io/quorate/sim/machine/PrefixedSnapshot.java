// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.SnapshotSource;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A snapshot with further data in front of it.
 *
 * @param comparesPrefix whether that data is part of the state that replicas compare
 * @hidden
 */
public record PrefixedSnapshot(SnapshotSource prefix, boolean comparesPrefix, SnapshotSource rest)
    implements SnapshotSource {
  @Override
  public void writeTo(OutputStream out) throws IOException {
    prefix.writeTo(out);
    rest.writeTo(out);
  }

  @Override
  public void writeForComparison(OutputStream out) throws IOException {
    if (comparesPrefix) {
      prefix.writeForComparison(out);
    }
    rest.writeForComparison(out);
  }

  @Override
  public void close() {
    rest.close();
  }
}
