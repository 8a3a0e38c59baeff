// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;

/** Passes every response on to another sink. Implementations override what they change. */
public interface ForwardingSink extends ReplySink {
  /** Returns the sink of the caller. */
  ReplySink sink();

  @Override
  default void done(long tag, long index, long epoch, byte[] result) {
    sink().done(tag, index, epoch, result);
  }

  @Override
  default void refused(long tag, Refusal refusal) {
    sink().refused(tag, refusal);
  }

  @Override
  default void flush() {
    sink().flush();
  }

  @Override
  default Object client() {
    return sink().client();
  }
}
