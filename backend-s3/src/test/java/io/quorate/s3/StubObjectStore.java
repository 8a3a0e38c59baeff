// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import io.quorate.core.port.ObjectStore;

/** A store that has nothing to close, so that a test can write it as a lambda. */
public interface StubObjectStore extends ObjectStore {
  @Override
  default void close() {}
}
