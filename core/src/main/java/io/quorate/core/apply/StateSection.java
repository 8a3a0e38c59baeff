// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The stream to which a state machine writes its snapshot. It records failures of the underlying
 * stream, to distinguish them from failures in user code.
 */
final class StateSection extends OutputStream {
  /** An operation on the underlying stream. */
  private interface Work {
    void run() throws IOException;
  }

  private final OutputStream below;
  private @Nullable IOException failure;

  StateSection(OutputStream below) {
    this.below = below;
  }

  /** Returns the last failure of the underlying stream, or null. */
  @Nullable IOException failure() {
    return failure;
  }

  @Override
  public void write(int octet) throws IOException {
    noting(() -> below.write(octet));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    noting(() -> below.write(bytes, offset, length));
  }

  @Override
  public void flush() throws IOException {
    noting(below::flush);
  }

  @Override
  public void close() throws IOException {
    noting(below::close);
  }

  private void noting(Work work) throws IOException {
    try {
      work.run();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }
}
