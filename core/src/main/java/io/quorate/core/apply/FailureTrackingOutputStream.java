// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The stream to which a state machine writes its snapshot. It records failures of the underlying
 * stream, to distinguish them from failures in user code.
 */
final class FailureTrackingOutputStream extends OutputStream {
  /** An operation on the underlying stream. */
  private interface IoOperation {
    void run() throws IOException;
  }

  private final OutputStream delegate;
  private @Nullable IOException failure;

  FailureTrackingOutputStream(OutputStream delegate) {
    this.delegate = delegate;
  }

  /** Returns the last failure of the underlying stream, or null. */
  @Nullable IOException failure() {
    return failure;
  }

  @Override
  public void write(int octet) throws IOException {
    trackFailure(() -> delegate.write(octet));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    trackFailure(() -> delegate.write(bytes, offset, length));
  }

  @Override
  public void flush() throws IOException {
    trackFailure(delegate::flush);
  }

  @Override
  public void close() throws IOException {
    trackFailure(delegate::close);
  }

  private void trackFailure(IoOperation operation) throws IOException {
    try {
      operation.run();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }
}
