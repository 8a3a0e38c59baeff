// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractNativeReference;

/**
 * The native objects of one database. They are freed in reverse order, because later ones use
 * earlier ones.
 */
final class NativeResources {
  private final List<AbstractNativeReference> references = new ArrayList<>();

  <T extends AbstractNativeReference> T track(T reference) {
    references.add(reference);
    return reference;
  }

  void free() {
    references.reversed().forEach(AbstractNativeReference::close);
  }
}
